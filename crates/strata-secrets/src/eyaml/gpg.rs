//! Decrypts `ENC[GPG,…]` with the user's `gpg`, in the home that hiera-eyaml-gpg would use.

use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, fs, thread};

use zeroize::Zeroizing;

use super::error::EyamlError;

const HOME_VARIABLE: &str = "HIERA_EYAML_GPG_GNUPGHOME";

/// `configured` is the level's option `gpg_gnupghome`, and `root` the directory of its `hiera.yaml`.
pub(crate) fn decrypt(
    message: &[u8],
    configured: Option<&str>,
    root: &str,
) -> Result<Zeroizing<Vec<u8>>, EyamlError> {
    let mut gpg = Command::new("gpg");
    gpg.args(["--batch", "--status-fd=2"]);
    if let Some(home) = home(configured, Path::new(root))? {
        gpg.arg("--homedir").arg(home);
    }
    gpg.arg("--decrypt").stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let cannot_run =
        |error: io::Error| failure(format!("cannot run `gpg`: {error}"), "install GnuPG");
    let mut process = gpg.spawn().map_err(cannot_run)?;
    let mut input = process.stdin.take().expect("it is piped");
    let output = thread::scope(|scope| {
        // If gpg stops reading, its status says why.
        scope.spawn(move || input.write_all(message));
        process.wait_with_output()
    });
    let output = output.map_err(cannot_run)?;
    let plain = Zeroizing::new(output.stdout);
    // The status lines are described in GnuPG's `doc/DETAILS`.
    let lines = String::from_utf8_lossy(&output.stderr);
    let has = |status: &str| lines.lines().any(|it| it.starts_with(&format!("[GNUPG:] {status}")));
    if output.status.success() {
        Ok(plain)
    } else if has("NODATA") && !has("ENC_TO") {
        Err(EyamlError::Damaged { reason: "it is not an OpenPGP message" })
    } else if has("NO_SECKEY") && !has("KEY_CONSIDERED") {
        let help =
            "import the private key, or set `HIERA_EYAML_GPG_GNUPGHOME` to a home that has it";
        Err(failure("gpg has no private key for this value".to_owned(), help))
    } else {
        let help = "if the key has a passphrase, unlock it in gpg-agent first";
        Err(failure("gpg cannot decrypt this value".to_owned(), help))
    }
}

/// Returns `None` for the default of `gpg`.
fn home(configured: Option<&str>, root: &Path) -> Result<Option<PathBuf>, EyamlError> {
    const HELP: &str = "set `HIERA_EYAML_GPG_GNUPGHOME` to your own home, such as ~/.gnupg";
    let of_user = env::var_os(HOME_VARIABLE).filter(|it| !it.is_empty()).map(PathBuf::from);
    let Some(home) = of_user.clone().or_else(|| Some(root.join(configured?))) else {
        return Ok(None);
    };
    let shown = home.display().to_string();
    let Some(home) = home.canonicalize().ok().filter(|it| it.is_dir()) else {
        return Err(failure(format!("the GnuPG home `{shown}` does not exist"), HELP));
    };
    if of_user.is_none() && has_settings(&home) && !is_trusted(&home, root) {
        let message =
            format!("the GnuPG home `{shown}` has settings that a checkout may have made");
        return Err(failure(message, HELP));
    }
    Ok(Some(home))
}

/// These can name programs to run, such as `pinentry-program`.
fn has_settings(home: &Path) -> bool {
    let mut entries = fs::read_dir(home).into_iter().flatten().flatten();
    entries.any(|entry| {
        let name = entry.file_name().to_string_lossy().to_ascii_lowercase();
        name.contains(".conf") || name == "options"
    })
}

/// A real home is outside the checkout, and only its owner can read it.
fn is_trusted(home: &Path, root: &Path) -> bool {
    let root = root.join(".").canonicalize().unwrap_or_default();
    let checkout = root.ancestors().find(|it| it.join(".git").exists()).unwrap_or(&root);
    #[cfg(unix)]
    let is_private = home.metadata().is_ok_and(|it| {
        std::os::unix::fs::PermissionsExt::mode(&it.permissions()).trailing_zeros() >= 6
    });
    #[cfg(not(unix))]
    let is_private = true;
    is_private && !home.starts_with(checkout)
}

fn failure(message: String, help: &'static str) -> EyamlError {
    EyamlError::Gpg { message, help }
}
