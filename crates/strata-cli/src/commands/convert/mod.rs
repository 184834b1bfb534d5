//! `strata convert`: converts between HCL, HCL JSON, JSON and YAML.

mod read;

use std::path::PathBuf;

use strata_codec::{Limits, json};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_edit::convert::{Conversion, Dialect, Texts};
use strata_syntax::parse_body;

use crate::input::{self, Notation};
use crate::output::{self, Format, Style};
use crate::report::{Failure, Report, Status, usage};

/// Convert between HCL, HCL JSON, JSON and YAML
///
/// Nothing is evaluated. When converting to or from HCL, JSON means HCL JSON: its strings are
/// templates, so `"${var.x}"` is the expression `var.x`. With `--plain` or YAML, strings are
/// literal and expressions are errors.
///
/// The file's name selects the rules of Terraform, Packer, Nomad or Bake: which names are blocks, and
/// which attributes are references or types.
///
/// Comments are dropped, with a note. Only the `"//"` properties of HCL JSON become HCL comments.
///
/// The size limit is 64 MiB for YAML and plain JSON, and 256 MiB for other files.
#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// The file; `-` reads standard input
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// The format to convert to
    #[arg(long, value_enum, value_name = "FORMAT")]
    to: Notation,
    /// The input format [default: from the file extension]
    #[arg(long, value_enum, value_name = "FORMAT")]
    from: Option<Notation>,
    /// Treat JSON strings as literals, not templates
    #[arg(long)]
    plain: bool,
    /// Properties that become blocks in HCL, each with its number of labels, for example `service=1`
    #[arg(long, value_name = "TYPE[=LABELS]", value_delimiter = ',', value_parser = block)]
    blocks: Vec<(String, usize)>,
    /// The program that reads the file [default: from the file name]
    #[arg(long = "for", value_enum, value_name = "PROGRAM")]
    dialect: Option<Program>,
    /// The output of `tofu providers schema -json`, which names the blocks of each resource
    #[arg(long, value_name = "FILE")]
    schema: Option<PathBuf>,
    /// Keep the order of all blocks, even if a body then becomes an array of objects
    #[arg(long)]
    keep_order: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
enum Program {
    #[value(alias = "tofu", alias = "opentofu")]
    Terraform,
    Tftest,
    Tfvars,
    Packer,
    Nomad,
    Bake,
    None,
}

fn block(text: &str) -> Result<(String, usize), String> {
    let (name, labels) = text.split_once('=').unwrap_or((text, "0"));
    if !strata_syntax::is_identifier(name) {
        return Err(format!("`{name}` is not a valid block type"));
    }
    let labels = labels.parse().ok().filter(|labels| *labels <= 32);
    Ok((name.to_owned(), labels.ok_or("the number of labels must be from 0 to 32")?))
}

impl Args {
    /// `--from` wins over the file extension.
    fn notation(&self) -> Result<Notation, Diagnostics> {
        let found = self.from.or_else(|| Notation::of_path(&self.file));
        found.ok_or_else(|| {
            let name = input::name(&self.file);
            usage(
                format!("cannot detect the format of `{name}`"),
                "add `--from json`, `--from yaml` or `--from hcl`",
            )
        })
    }

    fn texts(&self, from: Notation) -> Texts {
        let with_hcl = [(Notation::Hcl, Notation::Json), (Notation::Json, Notation::Hcl)];
        if !self.plain && with_hcl.contains(&(from, self.to)) {
            Texts::Templates
        } else {
            Texts::Plain
        }
    }

    fn dialect(&self) -> Option<Dialect> {
        match self.dialect {
            None => Dialect::of_file(&self.file.to_string_lossy()),
            Some(Program::Terraform) => Some(Dialect::Terraform),
            Some(Program::Tftest) => Some(Dialect::TerraformTest),
            Some(Program::Tfvars) => Some(Dialect::Variables),
            Some(Program::Packer) => Some(Dialect::Packer),
            Some(Program::Nomad) => Some(Dialect::Nomad),
            Some(Program::Bake) => Some(Dialect::Bake),
            Some(Program::None) => None,
        }
    }

    fn conversion(&self, from: Notation, sources: &SourceMap) -> Result<Conversion, Diagnostics> {
        let plain = Conversion::new(self.texts(from)).blocks(self.blocks.iter().cloned().collect());
        let conversion = self.dialect().into_iter().fold(plain, Conversion::dialect);
        let conversion = if self.keep_order { conversion.keeping_order() } else { conversion };
        let Some(path) = &self.schema else { return Ok(conversion) };
        let file = input::source(path, sources)?;
        file.hide_values();
        let schemas = json::read(&file, json::Mode::Strict, &Limits::default())?.value;
        conversion.providers(&schemas).ok_or_else(|| {
            usage(
                format!("`{}` has no `provider_schemas`", file.name()),
                "run `tofu init`, then save the output of `tofu providers schema -json`",
            )
        })
    }

    fn check(&self, from: Notation) -> Result<(), Diagnostics> {
        if from == Notation::Hcl && self.to == Notation::Hcl {
            return Err(usage("the file is already HCL", "use `strata fmt` to format it"));
        }
        if !self.blocks.is_empty() && self.to != Notation::Hcl {
            return Err(usage("`--blocks` requires `--to hcl`", "remove `--blocks`"));
        }
        if self.schema.is_some() && self.dialect() != Some(Dialect::Terraform) {
            return Err(usage("`--schema` is for Terraform's modules", "add `--for terraform`"));
        }
        Ok(())
    }
}

fn no_file() -> Diagnostic {
    Diagnostic::warning("convert-expression", "the result is an expression, not an HCL file")
        .note("a file consists of attributes, whose names use letters, digits, `_` and `-`")
        .hint("convert a map with such keys, or put `name =` before the expression")
}

pub(crate) fn run(args: &Args, report: &Report) -> Result<Status, Failure> {
    let from = args.notation()?;
    args.check(from)?;
    let sources = SourceMap::default();
    let conversion =
        args.conversion(from, &sources).map_err(|errors| report.errors(&errors, &sources))?;
    let bytes = input::bytes(&args.file).map_err(|error| {
        report.show(&(*error).into(), &sources);
        Status::Operational
    })?;
    let style = Style::of_stdout(report.global);
    let document = read::value(&args.file, bytes, (from, args.to), &conversion, &sources);
    let text = document.and_then(|document| {
        report.show(&document.warnings, &sources);
        match args.to {
            Notation::Json => output::value(&document.value, Format::Json, style),
            Notation::Yaml => output::value(&document.value, Format::Yaml, style),
            Notation::Hcl => conversion.write_hcl(&document.value).map(|written| {
                report.show(&written.notes, &sources);
                written.value
            }),
        }
    });
    let text = text.map_err(|errors| {
        report.show(&errors, &sources);
        Status::Invalid
    })?;
    output::write(&text)?;
    if args.to == Notation::Hcl && !parse_body(text).errors().is_empty() {
        report.show(&no_file().into(), &sources);
    }
    Ok(Status::Success)
}
