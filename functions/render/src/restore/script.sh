#!/bin/sh
{header}
set -eu
PATH=$PWD/node_modules/.bin:$PATH
trap 'exit 130' INT TERM HUP

stop() {{ printf '%s\n' '' "$@" >&2; exit 1; }}

# An editor may have removed the last line break of this file.
note() {{ printf '\n# %s\n' "$1" >>"$0"; }}

# Calls a function with the region, the name and the imports of each stack. An import with a ? has no data, and may be gone.
for_each_stack() {{
  step=$1
{stacks}
}}

# Sets $missing to the imports that the stack's state does not record yet.
find_missing() {{
  region=$1 stack=$2
  shift 2
  missing=$({ebb_restore} "$stack" --stack-region "$region" --check imported "$@") || [ $? = 2 ]
}}

save() {{
  region=$1 stack=$2
  shift 2
  [ $# = 0 ] || {ebb_restore} "$stack" --stack-region "$region" --check saved "$@"
}}

# Ebb ends the saving only for data that is imported and deployed, and prints the data that is still saved.
end_saving() {{
  names=$({ebb_restore} "$2" --stack-region "$1" --check deployed)
  [ -z "$names" ] || stays_saved="$stays_saved$(printf '\n  %s: %s' "$2" "$names")"
}}

cdkd_import() {{
  AWS_REGION=$region cdkd import "$stack" --resource-mapping-inline "$missing" "$@" {import_flags}
}}

check_app() {{
  find_missing "$@"
  if [ -n "$missing" ]; then cdkd_import --dry-run; else AWS_REGION=$region cdkd list "$stack"{list_flags}; fi ||
    stop "Nothing was changed, because cdkd has failed to check $stack, for the cause above." \
      'Is this the folder of the CDK app, at the commit that was last deployed?' \
      'If the app needs -c flags, or no longer has this stack, delete this script and write a new one.' \
      'Name only the stacks that the app has, and add the -c flags of your pipeline:' \
      {write_again}
}}

check_restored() {{
  region=$1 stack=$2
  shift 2
  {ebb_restore} "$stack" --stack-region "$region" --check restored "$@"
}}

import() {{
  find_missing "$@"
  [ -n "$missing" ] || return 0
  cdkd_import $yes
  # cdkd also succeeds if it has imported only a part.
  find_missing "$@"
  [ -z "$missing" ] || stop "cdkd has not imported this into $stack: $missing" 'Its output above says why.' \
    'If a resource no longer exists, delete its line in for_each_stack in this script.'
}}

# A rollback would empty an imported bucket that has autoDeleteObjects.
deploy() {{
{deployments}
}}

# 1. Check, and change nothing. The last lines of this file say how far earlier runs have come.
progress=$(sed -n 's/^# Progress: //p' "$0" | tail -n 1)
case $progress in
  new | begun | finished) ;;
  *) stop 'Run this file as an argument of sh, so that it can note its progress.' ;;
esac
# cdkd deploy would take a yes as consent to replace resources. So only the import gets it, and the deployment gets no input.
yes=${{*-}}
case $yes in
  --yes) exec </dev/null ;;
  '') [ -t 0 ] || stop 'Nothing was changed, because there is no terminal for the questions of cdkd. To run without one, add --yes.' ;;
  *) stop 'Nothing was changed, because this script takes no argument but --yes.' ;;
esac
# Has a later teardown left other data?
{same_data}
case $progress in
  new)
{checks}
    note 'Progress: begun' ;;
  begun) for_each_stack find_missing ;;
  finished)
    for_each_stack check_restored
    echo 'This script has succeeded already, so it does nothing.'
    exit 0 ;;
esac
trap 'printf "%s\n" "" "The restore is not finished. What it has saved stays saved, also if a sweep comes." \
  "Remove the cause, and run this script again. Until then, do not let your pipeline deploy, and never run cdkd rollback." >&2' EXIT

# 2. Save the data, so that no sweep deletes it meanwhile. What no import restores is saved for good.
for_each_stack save
{saves}
# 3. Record the data in a new state.
for_each_stack import

# 4. Deploy. Only the second time updates what imported resources refer to, such as the trigger of a user pool.
deploy
deploy

# 5. End the saving of the imports, so that the template decides again. What a person has saved stays saved.
stays_saved=
for_each_stack end_saving

trap - EXIT
note 'Progress: finished'
{ending}
exit 0

# Progress: new
