//! Decides whether a section of a Spring file applies to an environment.
//!
//! A section can have a condition such as `spring.config.activate.on-profile: prod & !eu`, the older
//! `spring.profiles`, or `spring.config.activate.on-cloud-platform`.

use strata_codec::span;
use strata_diagnostics::{Diagnostic, Diagnostics, Span, one_line};

use super::{names_at, sets_list};
use crate::conventions::tree::Property;

/// Starts the part of an environment's name that is a cloud platform, as in `prod+on-kubernetes`.
const PLATFORM: &str = "on-";

/// The platforms that Spring knows. Any other name, such as `on-prem`, is a profile.
const PLATFORMS: [&str; 8] = [
    "none",
    "aws-ecs",
    "azure-app-service",
    "cloud-foundry",
    "heroku",
    "kubernetes",
    "nomad",
    "sap",
];

const ON_PROFILE: &[&str] = &["spring", "config", "activate", "onprofile"];
const ON_PLATFORM: &[&str] = &["spring", "config", "activate", "oncloudplatform"];
const LEGACY: &[&str] = &["spring", "profiles"];

/// An expression has at most this many bytes, which limits the recursion.
const MAX_LENGTH: usize = 1000;

/// [`Condition::satisfy`] tries all combinations of at most this many profiles.
const MAX_COMBINED: usize = 10;

#[derive(Default)]
pub(crate) struct Condition {
    /// The expressions as they are written.
    text: String,
    /// One of these must hold, unless there are none.
    alternatives: Vec<ProfileExpression>,
    platform: Option<String>,
    /// Where it is written as `spring.profiles`.
    pub(super) legacy: Option<Span>,
}

enum ProfileExpression {
    Name(String),
    Not(Box<Self>),
    All(Vec<Self>),
    Any(Vec<Self>),
}

/// Returns the cloud platform that a part of an environment's name stands for.
pub(super) fn platform_in(name: &str) -> Option<&str> {
    name.strip_prefix(PLATFORM).filter(|platform| PLATFORMS.contains(platform))
}

impl Condition {
    /// Reads the condition of a section, and removes its properties.
    pub(super) fn take_from(properties: &mut Vec<Property>) -> Result<Self, Diagnostics> {
        let texts = names_at(properties, ON_PROFILE).or_else(|| names_at(properties, LEGACY));
        let texts = texts.unwrap_or_default();
        let platforms = names_at(properties, ON_PLATFORM).unwrap_or_default();

        let mut alternatives = Vec::new();
        for text in &texts {
            let Some(expression) = ProfileExpression::parse(text) else {
                let first = properties.iter().find(|property| is_condition(property));
                let origin = first.map_or_default(|property| property.value.origin());
                let error =
                    Diagnostic::error("settings-profile", "this is not a valid profile expression");
                let hint = "write names with `!`, `&` and `|`, as in `prod & (eu | us)`";
                return Err(error.at(span(origin), "").hint(hint).into());
            };
            alternatives.push(expression);
        }
        let place_of = |path| {
            let property = properties.iter().find(|property| sets_list(property, path))?;
            Some(span(property.value.origin()))
        };
        let legacy = place_of(LEGACY);
        let platform = platforms.first().map(|name| name.to_lowercase().replace('_', "-"));
        if platform.as_deref().is_some_and(|name| !PLATFORMS.contains(&name)) {
            let error =
                Diagnostic::error("settings-profile", "Spring knows no such cloud platform");
            let hint = format!("write one of {}", PLATFORMS.join(", "));
            return Err(error.at(place_of(ON_PLATFORM).unwrap_or_default(), "").hint(hint).into());
        }
        properties.retain(|property| !is_condition(property));
        Ok(Self { text: texts.join(", "), alternatives, platform, legacy })
    }

    /// Names the layer of a section.
    pub(crate) fn label(&self, file: &str) -> String {
        if self.text.is_empty() {
            file.to_owned()
        } else {
            format!("{file} ({})", one_line(&self.text))
        }
    }

    pub(super) fn needs_profiles(&self) -> bool {
        !self.alternatives.is_empty()
    }

    pub(super) fn holds(&self, profiles: &[String], platform: Option<&str>) -> bool {
        let fits_platform =
            self.platform.as_deref().is_none_or(|own| own == platform.unwrap_or("none"));
        let mut alternatives = self.alternatives.iter();
        fits_platform && (!self.needs_profiles() || alternatives.any(|one| one.holds(profiles)))
    }

    pub(super) fn profiles(&self) -> Vec<String> {
        let mut names = Vec::new();
        for name in self.text.split(['!', '&', '|', '(', ')', ',']).map(str::trim) {
            if !name.is_empty() && !names.iter().any(|known| known == name) {
                names.push(name.to_owned());
            }
        }
        names
    }

    /// Makes up an environment in which the condition holds, and returns the parts of its name.
    ///
    /// Those are the `given` profiles, as few others as possible, and the platform of the condition.
    pub(super) fn satisfy(&self, given: &[String]) -> Option<Vec<String>> {
        let mut candidates = self.profiles();
        candidates.retain(|name| !given.contains(name));
        candidates.truncate(MAX_COMBINED);
        // Each bit of a set stands for one candidate.
        let mut sets: Vec<u32> = (0..1 << candidates.len()).collect();
        sets.sort_by_key(|set| set.count_ones());
        for set in sets {
            let mut names = given.to_vec();
            names.retain(|name| platform_in(name).is_none());
            for (bit, name) in candidates.iter().enumerate() {
                if set >> bit & 1 == 1 {
                    names.push(name.clone());
                }
            }
            if self.holds(&names, self.platform.as_deref()) {
                names.extend(self.platform.iter().map(|name| format!("{PLATFORM}{name}")));
                return (!names.is_empty()).then_some(names);
            }
        }
        None
    }
}

fn is_condition(property: &Property) -> bool {
    [ON_PROFILE, ON_PLATFORM, LEGACY].iter().any(|path| sets_list(property, path))
}

impl ProfileExpression {
    fn parse(text: &str) -> Option<Self> {
        if text.len() > MAX_LENGTH {
            return None;
        }
        let mut rest = text;
        let expression = Self::parse_operands(&mut rest)?;
        rest.is_empty().then_some(expression)
    }

    /// Parses operands with one kind of operator between them. Spring refuses `a & b | c`.
    fn parse_operands(rest: &mut &str) -> Option<Self> {
        let mut operands = vec![Self::parse_operand(rest)?];
        let operator = if rest.starts_with('&') { '&' } else { '|' };
        while let Some(after) = rest.strip_prefix(operator) {
            *rest = after;
            operands.push(Self::parse_operand(rest)?);
        }
        Some(if operator == '&' { Self::All(operands) } else { Self::Any(operands) })
    }

    fn parse_operand(rest: &mut &str) -> Option<Self> {
        let text = rest.trim_start();
        if let Some(after) = text.strip_prefix('!') {
            *rest = after;
            return Some(Self::Not(Box::new(Self::parse_operand(rest)?)));
        }
        if let Some(after) = text.strip_prefix('(') {
            *rest = after;
            let inner = Self::parse_operands(rest)?;
            *rest = rest.strip_prefix(')')?.trim_start();
            return Some(inner);
        }
        let (name, after) =
            text.split_at(text.find(['!', '&', '|', '(', ')']).unwrap_or(text.len()));
        *rest = after;
        (!name.is_empty()).then(|| Self::Name(name.trim_end().to_owned()))
    }

    fn holds(&self, profiles: &[String]) -> bool {
        match self {
            Self::Name(name) => profiles.contains(name),
            Self::Not(inner) => !inner.holds(profiles),
            Self::All(operands) => operands.iter().all(|operand| operand.holds(profiles)),
            Self::Any(operands) => operands.iter().any(|operand| operand.holds(profiles)),
        }
    }
}
