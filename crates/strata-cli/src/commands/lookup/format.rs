//! The values of `--format`: those of all commands that print data, and two more for the table.

use std::sync::LazyLock;

use clap::ValueEnum;
use clap::builder::PossibleValue;

use crate::output::Format;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum LookupFormat {
    Data(Format),
    Markdown,
    Csv,
}

impl ValueEnum for LookupFormat {
    fn value_variants<'a>() -> &'a [Self] {
        static ALL: LazyLock<Vec<LookupFormat>> = LazyLock::new(|| {
            let data = Format::value_variants().iter().copied().map(LookupFormat::Data);
            data.chain([LookupFormat::Markdown, LookupFormat::Csv]).collect()
        });
        &ALL
    }

    fn to_possible_value(&self) -> Option<PossibleValue> {
        match self {
            Self::Data(format) => format.to_possible_value(),
            Self::Markdown => Some(
                PossibleValue::new("markdown").alias("md").help("Markdown, for `--all --hosts`"),
            ),
            Self::Csv => Some(PossibleValue::new("csv").help("CSV, for `--all --hosts`")),
        }
    }
}
