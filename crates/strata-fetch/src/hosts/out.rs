//! Writes hosts as plain files, for `--out-dir`.

use std::collections::BTreeSet;
use std::path::Path;
use std::{fs, io};

use strata_facts::Classification;

use crate::Result;
use crate::cache::Row;
use crate::plain::replace_directory;

/// A directory of facts has no hosts in its hidden entries.
const CLASSIFIED: &str = ".classified";

pub(super) fn write(rows: &[Row], dropped: &BTreeSet<String>, directory: &Path) -> Result<()> {
    replace_directory(directory, |new| {
        let mut builder = fs::DirBuilder::new();
        // Facts can be private.
        #[cfg(unix)]
        std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
        builder.recursive(false).create(new)?;
        for row in rows {
            let name = format!("{}.json", row.name);
            fs::write(new.join(&name), inventory_entry(row)?)?;
            if let Some(classification) = &row.classification {
                fs::create_dir_all(new.join(CLASSIFIED))?;
                fs::write(new.join(CLASSIFIED).join(name), with_dropped(classification, dropped)?)?;
            }
        }
        Ok(())
    })
}

/// Adds the names of the dropped parameters to a JSON object, so that they do not count as undefined.
fn with_dropped(classification: &str, dropped: &BTreeSet<String>) -> io::Result<String> {
    let members = classification.trim_suffix('}');
    Ok(format!("{members},\"{}\":{}}}\n", Classification::DROPPED, serde_json::to_string(dropped)?))
}

fn inventory_entry(row: &Row) -> io::Result<String> {
    let mut facts = Vec::new();
    for (name, value) in &row.facts {
        facts.push(format!("{}:{value}", serde_json::to_string(name)?));
    }
    let mut members = vec![format!(r#""certname":{}"#, serde_json::to_string(&row.name)?)];
    if let Some(environment) = &row.environment {
        members.push(format!(r#""environment":{}"#, serde_json::to_string(environment)?));
    }
    if let Some(trusted) = &row.trusted {
        members.push(format!(r#""trusted":{trusted}"#));
    }
    Ok(format!("{{{},\"facts\":{{{}}}}}\n", members.join(","), facts.join(",")))
}
