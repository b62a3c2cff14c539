//! Databases, tables, connections and schema registries. Without a catalog id, a call uses the account's own catalog, and its
//! not-found error says nothing about another catalog.

use aws_sdk_glue::types::{RegistryId, SchemaStatus};

use crate::prelude::*;

/// The recorded catalog id. `None` means the account's own catalog.
pub(crate) fn catalog(r: &Resource, cx: &Cx<'_>) -> Result<Option<String>> {
    let id = match r.properties.get("CatalogId") {
        None | Some(Value::Null) => return Ok(None),
        Some(Value::String(id)) if is_masked(id) => return Err(Masked { property: "CatalogId".into() }.into()),
        Some(Value::String(id)) if !id.is_empty() => id.clone(),
        Some(Value::Number(id)) => id.to_string(),
        Some(_) => return Err(ProviderError::missing("usable CatalogId")),
    };
    Ok((id != cx.run.account).then_some(id))
}

/// Returns a data blocker if the database has tables that are not the stack's, unless the request sets `deleteData`.
/// The delete of a database drops its tables.
pub(crate) async fn database_contents<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    // The ID of a table ends with `database|table`. Glue has names in lower case.
    let key_of = |id: &str| {
        let mut fields = id.rsplit('|');
        let table = fields.next()?;
        fields.next()?.eq_ignore_ascii_case(&r.physical_id).then(|| table.to_lowercase())
    };
    let Some(mut strangers) = Strangers::search(cx, key_of).await? else { return Ok(Vec::new()) };
    let list = cx.aws.glue().get_tables().database_name(&r.physical_id).set_catalog_id(catalog(r, cx)?).max_results(100);
    let mut pages = list.into_paginator().send();
    while !strangers.has_one()
        && let Some(page) = pages.next().await.transpose().ignore(cx.known.gone)?.flatten()
    {
        page.table_list().iter().for_each(|table| strangers.add(&table.name().to_lowercase(), table.name()));
    }
    Ok(Vec::from_iter(strangers.blocker("tables")))
}

/// Deletes a database. Without `deleteData`, it refuses one that still has tables.
pub(crate) async fn database(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    crate::blockers::refuse(database_contents(r, cx).await?, r, cx).await?;
    cx.fence.check().await?;
    cx.aws.glue().delete_database().name(&r.physical_id).set_catalog_id(catalog(r, cx)?).send().await.deleted()
}

/// Reads when the database was created, for the comparison with its record.
pub(crate) async fn current_database(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let found = cx.aws.glue().get_database().name(&r.physical_id).set_catalog_id(catalog(r, cx)?).send().await?;
    Ok(Current::created(found.database().and_then(|database| database.create_time()).and_then(instant)))
}

/// Returns a data blocker if the registry has schemas that are not the stack's, unless the request sets `deleteData`.
/// AWS deletes all schemas in a registry with it. Applications can have registered some of them, and no one can read a message
/// without its schema.
pub(crate) async fn registry_contents<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let start = r.physical_id.replacen(":registry/", ":schema/", 1) + "/";
    let key_of = |id: &str| id.strip_prefix(&start).map(str::to_owned);
    let Some(mut strangers) = Strangers::search(cx, key_of).await? else { return Ok(Vec::new()) };
    let registry = RegistryId::builder().registry_arn(&r.physical_id).build();
    let mut schemas = cx.aws.glue().list_schemas().registry_id(registry).into_paginator().items().send();
    while !strangers.has_one()
        && let Some(schema) = schemas.try_next().await.ignore(cx.known.gone)?.flatten()
    {
        let name = schema.schema_name().unwrap_or_default();
        if schema.schema_status() != Some(&SchemaStatus::Deleting) {
            strangers.add(name, name);
        }
    }
    Ok(Vec::from_iter(strangers.blocker("schemas").map(FoundBlocker::may_be_stale)))
}

/// Deletes a table from the data catalog.
pub(crate) async fn table(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let GlueTable { catalog, database, name } = GlueTable::from_resource(r, cx)?;
    cx.aws.glue().delete_table().set_catalog_id(catalog).database_name(database).name(name).send().await.deleted()
}

/// Reads the table, only to fail if it does not exist.
pub(crate) async fn read_table(r: &Resource, cx: &Cx<'_>) -> Result<()> {
    let GlueTable { catalog, database, name } = GlueTable::from_resource(r, cx)?;
    cx.aws.glue().get_table().set_catalog_id(catalog).database_name(database).name(name).send().await?;
    Ok(())
}

struct GlueTable<'r> {
    catalog: Option<String>,
    database: &'r str,
    name: &'r str,
}

impl<'r> GlueTable<'r> {
    fn from_resource(r: &'r Resource, cx: &Cx<'_>) -> Result<Self> {
        if let Some([catalog, database, name]) = registry_fields(r, ["CatalogId", "DatabaseName", "Name"])? {
            return Ok(GlueTable { catalog: Some(catalog.to_owned()), database, name });
        }
        let (database, name) = database_and_table(r)?;
        Ok(GlueTable { catalog: catalog(r, cx)?, database, name })
    }
}

/// Returns the names of the database and the table, from the id or else from the properties.
/// cdkd's own id is `database|table`. A table's name may contain `|`.
fn database_and_table(r: &Resource) -> Result<(&str, &str)> {
    let recorded = r.address("DatabaseName")?;
    let prefixed = recorded.and_then(|db| Some((db, r.physical_id.strip_prefix(db)?.strip_prefix('|')?)));
    let input = r.properties.get("TableInput").and_then(|input| input.get("Name")).and_then(Value::as_str);
    let usable = |&(database, table): &(&str, &str)| !database.is_empty() && !table.is_empty();
    prefixed
        .or_else(|| r.physical_id.split_once('|'))
        .filter(usable)
        .or_else(|| Some((recorded?, input.filter(|name| !is_masked(name))?)))
        .filter(usable)
        .ok_or_else(|| ProviderError::malformed_id("database|table"))
}

/// Deletes a connection from the data catalog.
pub(crate) async fn connection(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    if let Some([catalog, name]) = registry_fields(r, ["CatalogId", "Name"])? {
        return cx.aws.glue().delete_connection().catalog_id(catalog).connection_name(name).send().await.deleted();
    }
    let delete = cx.aws.glue().delete_connection().connection_name(&r.physical_id);
    delete.set_catalog_id(catalog(r, cx)?).send().await.deleted()
}
