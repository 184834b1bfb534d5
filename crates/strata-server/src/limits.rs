//! Limits on the size, time and number of requests.
//!
//! The names that a `where` condition uses as map keys have no limit. They stay in memory until the
//! server ends.

use std::time::Duration;

/// The bytes of a request's line and headers. No request has a body. A larger request gets the
/// error `serve-limit`, or only the status 431 if it is three times as large.
pub const REQUEST_BYTES: usize = 16 << 10;

/// The headers of a request. More are refused, as for [`REQUEST_BYTES`].
pub const HEADERS: usize = 100;

/// The open connections. A further one gets the error `serve-busy`.
pub const CONNECTIONS: usize = 512;

/// The requests that are computed at once. The others wait.
pub const COMPUTED: usize = 4;

/// The time to send a request, counted from the previous response, and the time to read a response.
/// After it, the connection is closed.
pub const TRANSFER_TIME: Duration = Duration::from_secs(10);

/// The time that a request waits for its turn, or for `lint` or a comparison in the API. After it,
/// the answer is the error `serve-busy`.
pub const WAITING_TIME: Duration = Duration::from_secs(30);

/// The time after which a `where` condition is not tried on further hosts. The answer is then the
/// error `serve-limit`.
pub const CONDITION_TIME: Duration = Duration::from_secs(2);

/// The items of one page of a list. A greater `limit` is an error.
pub const PAGE_ITEMS: usize = 1000;
