//! Functions that need the time or randomness.

use strata_eval::FunctionError;
use strata_go::calendar::Date;
use strata_value::{Type, Value};

use super::pure::{decoded, utf8};
use super::{Context, Table, text};
use crate::limits::MAX_BCRYPT_COST;

pub(super) fn define(table: &mut Table) {
    let described = ("timestamp", "Returns the current time in UTC (RFC 3339).");
    table.define(described, (&[], Type::String), |context, _| timestamp(context.host.now()));
    let start = table.context.host.now();
    let described = ("plantimestamp", "Returns the time at which Strata started (RFC 3339).");
    table.define(described, (&[], Type::String), move |_, _| timestamp(start));
    table.define(("uuid", "Returns a random UUID."), (&[], Type::String), |context, _| {
        let digits = format!(
            "{:032x}",
            u128::from_be_bytes(context.host.random().ok_or_else(no_randomness)?)
        );
        let parts = [0..8, 8..12, 12..16, 16..20, 20..32].map(|part| &digits[part]);
        Ok(Value::string(parts.join("-")))
    });
    let parameters = [
        ("str", Type::String, "The password, of up to 72 bytes."),
        ("cost...", Type::Number, "The cost, by default 10."),
    ];
    let described = ("bcrypt", "Hashes a password with bcrypt and a random salt.");
    table.define(described, (&parameters, Type::String), bcrypt);
    let parameters = [
        ("ciphertext", Type::String, "The ciphertext in Base64, with PKCS #1 v1.5 padding."),
        ("privatekey", Type::String, "The private key in PEM, without a passphrase."),
    ];
    let described = ("rsadecrypt", "Decrypts a string with an RSA key.");
    table.define(described, (&parameters, Type::String), |context, arguments| {
        let plain = context.host.rsa_decrypt(&decoded(arguments)?, text(arguments, 1));
        utf8(&plain.map_err(FunctionError::new)?)
    });
}

fn timestamp(seconds: Option<i64>) -> Result<Value, FunctionError> {
    let seconds = seconds.ok_or_else(|| FunctionError::new("the clock cannot be read"))?;
    let (Date { year, month, day }, time) =
        (Date::of_days(seconds.div_euclid(86_400)), seconds.rem_euclid(86_400));
    let (hour, minute, second) = (time / 3600, time / 60 % 60, time % 60);
    Ok(Value::string(format!("{year:04}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}Z")))
}

fn no_randomness() -> FunctionError {
    FunctionError::new("random numbers are not available")
}

fn bcrypt(context: &Context, arguments: &[Value]) -> Result<Value, FunctionError> {
    let cost = match arguments.get(1).map_or(Some(10), Value::as_int) {
        _ if arguments.len() > 2 => {
            return Err(FunctionError::argument(2, "there is only one cost"));
        }
        // Go's bcrypt takes a cost below its minimum for the default.
        Some(..4) => 10,
        Some(cost @ 4..=MAX_BCRYPT_COST) => u32::try_from(cost).unwrap_or(10),
        Some(..32) => {
            let message = format!("a cost above {MAX_BCRYPT_COST} would take too long");
            return Err(FunctionError::argument(1, message).code(FunctionError::REFUSED));
        }
        _ => return Err(FunctionError::argument(1, "it must be a whole number below 32")),
    };
    let password = text(arguments, 0);
    if password.len() > 72 {
        return Err(FunctionError::argument(0, "it is longer than 72 bytes"));
    }
    context.host.bcrypt(password, cost).map(Value::string).ok_or_else(no_randomness)
}
