//! Limits on the size, time and number of requests.

use std::time::Duration;

/// The bytes of a request's line and headers. No request has a body.
pub const REQUEST_BYTES: usize = 16 << 10;

/// The headers of a request.
pub const HEADERS: usize = 100;

/// The open connections.
pub const CONNECTIONS: usize = 512;

/// The requests that are computed at once. The others wait.
pub const COMPUTED: usize = 4;

/// The time to send a request, counted from the previous response, and the time to read a response.
pub const TRANSFER_TIME: Duration = Duration::from_secs(10);

/// The time that a request waits for its turn, or for `lint` or a comparison in the API.
pub const WAITING_TIME: Duration = Duration::from_secs(30);

/// The time after which a `where` condition is not tried on further hosts.
pub const CONDITION_TIME: Duration = Duration::from_secs(2);

/// The items of one page of a list.
pub const PAGE_ITEMS: usize = 1000;
