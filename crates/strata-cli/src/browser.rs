//! Starts the user's browser.

use std::path::{Path, PathBuf};
use std::process::{self, Command, Stdio};
use std::time::Duration;
use std::{env, fs, io, thread};

use strata_diagnostics::Diagnostic;

use crate::directories;
use crate::report::Report;

/// The time to wait for a browser that fails at once. One that works may not return until it is closed.
const BROWSER_TIME: Duration = Duration::from_millis(500);

/// The time that a browser gets to read a redirecting file.
const REDIRECT_TIME: Duration = Duration::from_secs(300);

/// Opens a URL in the browser, and warns if that fails.
pub(crate) fn show(url: &str, has_secret: bool, report: &Report) {
    if let Err(why) = if has_secret { open_privately(url) } else { open(url) } {
        let warning = Diagnostic::warning("serve-open", format!("cannot start a browser: {why}"));
        let hint = "open the address yourself, or set `BROWSER` to a program";
        report.show_plain(warning.hint(hint));
    }
}

/// Opens a URL that holds a secret.
///
/// Every user can see a browser's arguments. So the browser gets the path of a file that only this
/// user can read, and the file redirects to the URL.
fn open_privately(url: &str) -> io::Result<()> {
    let cache = directories::cache().ok_or_else(|| io::Error::other("`HOME` is not set"))?;
    let directory = cache.join("redirects");
    fs::create_dir_all(&directory)?;
    remove_old_redirects(&directory);

    // The URL is percent-encoded, so `&` is its only character that HTML treats specially.
    let url = url.replace('&', "&amp;");
    let page = format!(
        "<!DOCTYPE html>\n<title>Strata</title>\n\
         <meta http-equiv=\"refresh\" content=\"0; url={url}\">\n\
         <a href=\"{url}\">Open the explorer</a>\n"
    );
    let path = directory.join(format!("{}.html", process::id()));
    // An earlier process may have had the same id.
    let _ = fs::remove_file(&path);
    strata_sources::publish::create_new(&path, page.as_bytes()).map_err(io::Error::other)?;
    open(&path.to_string_lossy())
}

/// Nothing tells when a browser has read its file, so a later run removes it.
fn remove_old_redirects(directory: &Path) {
    let Ok(entries) = fs::read_dir(directory) else { return };
    for entry in entries.flatten() {
        let Ok(modified) = entry.metadata().and_then(|it| it.modified()) else { continue };
        if modified.elapsed().is_ok_and(|age| age > REDIRECT_TIME) {
            let _ = fs::remove_file(entry.path());
        }
    }
}

/// Opens a URL or a file.
fn open(target: &str) -> io::Result<()> {
    let command = command();
    let line = command.to_string_lossy();
    // The path of a program may have spaces.
    let mut words =
        if command.is_file() { vec![&*line] } else { line.split_whitespace().collect() };
    if !line.contains("%s") {
        words.push("%s");
    }
    let program = words[0];
    let named = |error: io::Error| io::Error::other(format!("`{program}`: {error}"));
    let mut child = detached(Command::new(program))
        .args(words[1..].iter().map(|word| word.replace("%s", target)))
        .spawn()
        .map_err(named)?;
    for _ in 0..10 {
        match child.try_wait()? {
            Some(status) if status.success() => break,
            Some(status) => return Err(named(io::Error::other(status.to_string()))),
            None => thread::sleep(BROWSER_TIME / 10),
        }
    }
    Ok(())
}

/// `BROWSER` may list several commands, with `%s` for the address, as for man(1). The first one wins.
fn command() -> PathBuf {
    let list = env::var_os("BROWSER").unwrap_or_default();
    if let Some(first) = env::split_paths(&list).next()
        && !first.as_os_str().is_empty()
    {
        return first;
    }
    let system = if cfg!(windows) {
        "rundll32 url.dll,FileProtocolHandler"
    } else if cfg!(target_os = "macos") {
        "open"
    } else {
        "xdg-open"
    };
    system.into()
}

/// Keeps a process from the terminal and its Ctrl-C.
pub(crate) fn detached(mut command: Command) -> Command {
    command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    #[cfg(unix)]
    std::os::unix::process::CommandExt::process_group(&mut command, 0);
    #[cfg(windows)]
    {
        // See "Process Creation Flags" in the Win32 documentation.
        const CREATE_NO_WINDOW: u32 = 0x0800_0000;
        std::os::windows::process::CommandExt::creation_flags(&mut command, CREATE_NO_WINDOW);
    }
    command
}
