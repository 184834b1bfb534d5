//! [`Fields`]: reads one table of a site file, so that each setting is named once.

use toml_span::Value;
use toml_span::value::Key;

use super::SettingsReader;

/// The settings of a table. A setting that is still `unread` at the end is an error, which suggests a `known` name.
pub struct Fields<'r, 'f, 'v> {
    reader: &'r mut SettingsReader<'f>,
    unread: Vec<(&'v Key<'v>, &'v Value<'v>)>,
    known: Vec<&'static str>,
}

impl<'f> SettingsReader<'f> {
    /// Reads a table, and reports each setting that `read` does not ask for.
    pub fn fields<'v, T>(
        &mut self,
        table: &'v Value<'v>,
        read: impl FnOnce(&mut Fields<'_, 'f, 'v>) -> T,
    ) -> T {
        let mut fields = Fields { unread: self.entries(table), reader: self, known: Vec::new() };
        let result = read(&mut fields);
        for (key, _) in fields.unread {
            fields.reader.unknown_setting(key, &fields.known);
        }
        result
    }
}

impl<'f, 'v> Fields<'_, 'f, 'v> {
    /// Reads a setting, if the table has it.
    pub fn get<T>(
        &mut self,
        name: &'static str,
        read: impl FnOnce(&mut SettingsReader<'f>, &'v Value<'v>) -> T,
    ) -> Option<T> {
        self.known.push(name);
        let position = self.unread.iter().position(|(key, _)| key.name == name)?;
        let (_, value) = self.unread.remove(position);
        Some(read(self.reader, value))
    }

    pub fn string(&mut self, name: &'static str) -> Option<String> {
        self.get(name, SettingsReader::string)?.map(str::to_owned)
    }

    pub fn strings(&mut self, name: &'static str) -> Vec<String> {
        self.get(name, SettingsReader::owned_strings).unwrap_or_default()
    }

    /// Reports some settings that users may expect, and that must not be set.
    pub fn refuse(&mut self, names: &[&str], message: &str, hint: &str) {
        for (key, _) in self.unread.extract_if(.., |(key, _)| names.contains(&&*key.name)) {
            self.reader.error(key.span, message, hint);
        }
    }
}
