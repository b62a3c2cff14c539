//! Reads the input of an execution with serde. Every error names the field and what to write instead, and never repeats a value.

use std::fmt::Display;

use serde::de::value::{MapDeserializer, SeqDeserializer};
use serde::de::{DeserializeOwned, Deserializer, Error, Expected, IntoDeserializer, Unexpected, Visitor};
use serde::forward_to_deserialize_any;
use serde_json::value::RawValue;

use super::context::{self, RequestContext};
use super::{ForPullRequest, MadeWithin};
use crate::json::members::Members;
use crate::text::nearest::nearest;
use crate::{Result, RunError, RunResult, text};

/// Only `ebb previews delete` sets these, so no message offers them.
const PRIVATE_FIELDS: [&str; 3] = [MadeWithin::FIELD, ForPullRequest::FIELD, "closed"];

/// Step Functions asks state machines to add this field when they start an execution. The console then links the two executions.
pub const STARTED_BY: &str = "AWS_STEP_FUNCTIONS_STARTED_BY_EXECUTION_ID";

pub const COMMENT: &str = "Comment";
/// Fields that every input may have, for people and for editors. They do not change what a run deletes.
pub const NOTES: [&str; 2] = [COMMENT, "$schema"];

/// Which state machine has got an input.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum InputKind {
    Teardown,
    Sweep,
}

/// The members of an input, and the names of the fields that were read so far.
pub struct Input<'a> {
    members: Members<'a>,
    known: Vec<&'static str>,
    example: &'static str,
    pub context: RequestContext,
}

impl<'a> Input<'a> {
    /// Reads an input as a JSON object, and takes out its context and its notes. It refuses one that has nothing else.
    /// `example` is the smallest valid input.
    pub fn parse(json: &'a str, example: &'static str) -> Result<Self> {
        let mut members = Members::parse(json).map_err(|_| not_an_object(json, example))?;
        members.entries.shift_remove(STARTED_BY);
        let context = members.entries.shift_remove(context::FIELD).map_or("{}", RawValue::get);
        let context =
            serde_json::from_str(context).map_err(|_| invalid("`context` is not as Ebb writes it: take it out of the input"))?;
        for note in NOTES {
            let is_text = members.entries.shift_remove(note).is_none_or(|value| value.get().starts_with('"'));
            require(is_text, note, "must be a string")?;
        }
        // The console's default input is {"Comment": "Insert your JSON here"}.
        if members.entries.is_empty() {
            return Err(invalid(format!("the input is empty. The smallest one is {example}")));
        }
        Ok(Input { members, known: Vec::new(), example, context })
    }

    /// Refuses an input that is meant for another state machine or function, and says for which.
    pub fn refuse_misplaced(&self, kind: InputKind) -> Result<()> {
        let has = |name: &str| self.members.entries.contains_key(name);
        let is_sweep = ["select", "accounts", "noticeHours"].into_iter().any(has);
        let (what, machine) = match kind {
            _ if self.members.string("action").as_deref() == Some("force-unlock") => {
                return Err(invalid(
                    "this input removes a lock: invoke Ebb's function ebb-lock-keeper with it, or press Unlock in the dashboard",
                ));
            }
            InputKind::Teardown if is_sweep && !has("stack") => ("a sweep", "sweep"),
            InputKind::Sweep if has("stack") && !is_sweep => ("a teardown of one stack", "teardown"),
            _ => return Ok(()),
        };
        Err(invalid(format!(
            "this is the input of {what}: start Ebb's state machine ebb-{machine} with it. If it is the parameter ScheduleInput, set \
             ScheduleStarts={machine}"
        )))
    }

    /// Removes a field from the input and returns its JSON text, or `None` if it is missing.
    pub fn take(&mut self, name: &str) -> Option<&'a str> {
        self.members.entries.shift_remove(name).map(RawValue::get)
    }

    /// Reads some of the fields. Another struct has the others.
    pub fn part<T: DeserializeOwned>(&mut self) -> Result<T> {
        self.read(false)
    }

    /// Reads the other fields, and refuses a field that no struct has.
    pub fn rest<T: DeserializeOwned>(mut self) -> Result<T> {
        self.known.extend(NOTES);
        self.read(true)
    }

    /// Reads the fields of `T`, with an error that names the wrong field.
    /// With `is_last`, it also refuses unknown and repeated fields.
    fn read<T: DeserializeOwned>(&mut self, is_last: bool) -> Result<T> {
        let object = Object { members: &self.members, known: &mut self.known, is_last };
        serde_path_to_error::deserialize(object).map_err(|error| {
            let parents: Vec<String> = error.path().iter().map(ToString::to_string).collect();
            let path = if parents.is_empty() { String::new() } else { error.path().to_string() };
            match error.into_inner() {
                InputProblem::Missing(field) if path.is_empty() => {
                    invalid(format!("`{field}` is missing. The smallest input is {}", self.example))
                }
                InputProblem::Missing(field) => invalid(format!("`{path}.{field}` is missing")),
                InputProblem::Name(field, what) if path.is_empty() => invalid(format!("`{field}` {what}")),
                InputProblem::Name(field, what) => invalid(format!("`{path}.{field}` {what}")),
                InputProblem::Value(what) => invalid(format!("`{path}` {what}")),
            }
        })
    }
}

/// Returns the error for an input that is no JSON object.
/// serde_json's message of a syntax error has the line and the column, and nothing of the text.
fn not_an_object(json: &str, example: &str) -> RunError {
    match serde_json::from_str::<serde_json::Value>(json) {
        Err(syntax) if json.contains('{') => invalid(format!("the input is not JSON: {syntax}")),
        _ => invalid(format!("the input is not an object such as {example}")),
    }
}

/// Returns the error `InvalidRequest` with this message.
pub fn invalid(what: impl AsRef<str>) -> RunError {
    RunResult::InvalidRequest.because(what)
}

/// Refuses the request unless `is_valid`, with a message that names the `field` and goes on with `what`.
pub fn require(is_valid: bool, field: impl Display, what: impl Display) -> Result<()> {
    if is_valid { Ok(()) } else { Err(invalid(format!("`{field}` {what}"))) }
}

#[derive(Debug, thiserror::Error)]
enum InputProblem {
    #[error("`{0}` is missing")]
    Missing(&'static str),
    /// An object has a field of this name, which is wrong.
    #[error("`{0}` {1}")]
    Name(String, String),
    /// The value must be another one.
    #[error("{0}")]
    Value(String),
}

impl Error for InputProblem {
    fn custom<T: Display>(what: T) -> Self {
        InputProblem::Value(what.to_string())
    }

    fn missing_field(field: &'static str) -> Self {
        InputProblem::Missing(field)
    }

    /// Returns an error that says only what is expected, because serde's own text shows the value.
    fn invalid_type(_: Unexpected<'_>, expected: &dyn Expected) -> Self {
        InputProblem::Value(format!("must be {expected}"))
    }

    /// Returns an error that says only what is expected, because serde's own text shows the value.
    fn invalid_value(_: Unexpected<'_>, expected: &dyn Expected) -> Self {
        InputProblem::Value(format!("must be {expected}"))
    }
}

struct Object<'i, 'a> {
    members: &'i Members<'a>,
    known: &'i mut Vec<&'static str>,
    is_last: bool,
}

impl Object<'_, '_> {
    /// Refuses names that occur twice, and names that no struct has.
    fn check_names(&self) -> Result<(), InputProblem> {
        if let Some(twice) = &self.members.duplicate {
            return Err(InputProblem::Name(text::escaped(twice), "is given twice".to_owned()));
        }
        let Some(unknown) = self.members.entries.keys().find(|name| !self.known.contains(&name.as_str())) else { return Ok(()) };
        let documented = Vec::from_iter(self.known.iter().copied().filter(|name| !PRIVATE_FIELDS.contains(name)));
        let hint = match nearest(unknown, documented.iter().copied()).first() {
            Some(near) => format!("did you mean `{near}`?"),
            None => format!("the fields are {}", documented.join(", ")),
        };
        Err(InputProblem::Name(text::escaped(unknown), format!("is not a field here; {hint}")))
    }
}

impl<'de> Deserializer<'de> for Object<'_, '_> {
    type Error = InputProblem;

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, InputProblem> {
        self.known.extend(fields);
        if self.is_last {
            self.check_names()?;
        }
        let own = self.members.entries.iter().filter(|(name, _)| fields.contains(&name.as_str()));
        visitor.visit_map(MapDeserializer::new(own.map(|(name, raw)| (name.as_str(), Json(raw)))))
    }

    fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Result<V::Value, InputProblem> {
        Err(InputProblem::custom("must be an object"))
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char str string bytes byte_buf option unit unit_struct newtype_struct seq
        tuple tuple_struct map enum identifier ignored_any
    }
}

/// A value. It is never converted: the error for a value of another type names the expected type.
struct Json<'a>(&'a RawValue);

impl Json<'_> {
    /// Reads the value as `T`, or fails with "must be" and the `expected` words.
    fn read<T: DeserializeOwned>(&self, expected: &str) -> Result<T, InputProblem> {
        serde_json::from_str(self.0.get()).map_err(|_| InputProblem::Value(format!("must be {expected}")))
    }
}

impl<'de> IntoDeserializer<'de, InputProblem> for Json<'_> {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}

impl<'de> Deserializer<'de> for Json<'_> {
    type Error = InputProblem;

    fn deserialize_bool<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, InputProblem> {
        visitor.visit_bool(self.read("true or false, without quotes")?)
    }

    fn deserialize_u64<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, InputProblem> {
        visitor.visit_u64(self.read("a whole number that is not negative, without quotes")?)
    }

    fn deserialize_string<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, InputProblem> {
        visitor.visit_string(self.read("a string")?)
    }

    /// Reads the value as present, because `null` is not the same as a missing field.
    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, InputProblem> {
        visitor.visit_some(self)
    }

    /// Reads a list, and refuses an empty one.
    /// An empty list may come from a script that found nothing. It must not mean the same as a missing list.
    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, InputProblem> {
        let elements = serde_json::from_str::<Vec<&RawValue>>(self.0.get()).ok().filter(|elements| !elements.is_empty());
        let elements = elements.ok_or_else(|| InputProblem::custom("must be a list with at least one element"))?;
        visitor.visit_seq(SeqDeserializer::new(elements.into_iter().map(Json)))
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, InputProblem> {
        let members = Members::parse(self.0.get()).map_err(|_| InputProblem::custom("must be an object"))?;
        Object { members: &members, known: &mut Vec::new(), is_last: true }.deserialize_struct(name, fields, visitor)
    }

    /// Reads an object, and refuses one that is empty or has a name twice.
    /// As for a list, an empty object must not mean the same as a missing one.
    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, InputProblem> {
        let members = Members::parse(self.0.get()).ok().filter(|members| !members.entries.is_empty());
        let members = members.ok_or_else(|| InputProblem::custom("must be an object with at least one member"))?;
        if let Some(twice) = &members.duplicate {
            return Err(InputProblem::Name(text::escaped(twice), "is given twice".to_owned()));
        }
        visitor.visit_map(MapDeserializer::new(members.entries.iter().map(|(name, raw)| (name.as_str(), Json(raw)))))
    }

    /// Reads a field that takes a string, or a list or a boolean. It refuses any other value.
    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, InputProblem> {
        match text::kind(self.0.get()) {
            "a string" => self.deserialize_string(visitor),
            "an array" => self.deserialize_seq(visitor),
            _ if matches!(self.0.get(), "true" | "false") => self.deserialize_bool(visitor),
            other => Err(InputProblem::invalid_type(Unexpected::Other(other), &visitor)),
        }
    }

    forward_to_deserialize_any! {
        i8 i16 i32 i64 u8 u16 u32 f32 f64 char str bytes byte_buf unit unit_struct newtype_struct tuple tuple_struct enum
        identifier ignored_any
    }
}
