//! Creates a bucket that fits the cluster and the account.

use async_nats::jetstream::ErrorCode;
use async_nats::jetstream::stream::{Config, DiscardPolicy};

use super::api_error::{code_of, failure_of, mentions};
use super::connection::Connection;
use super::failure::NatsFailure;
use super::kv::{stream_of, subject_of};

const UNLIMITED: i64 = -1;

/// Neither this nor its halves are round, so one bucket does not reserve all of a server's storage.
const MAX_RESERVED_BYTES: i64 = 900 << 20;
const MIN_RESERVED_BYTES: i64 = 64 << 10;

impl Connection {
    /// An ordinary user cannot ask how many servers there are, or how much room they have. So this asks for three
    /// replicas without a limit, and adapts to each refusal. For example, a cluster of two whose account requires
    /// `max_bytes` refuses three replicas, and then two without a limit, and accepts two with one.
    pub(super) async fn create_bucket(&mut self, bucket: &str) -> Result<(), NatsFailure> {
        let stream = stream_of(bucket);
        let jetstream = self.jetstream()?;
        let mut replicas = 3;
        let mut max_bytes = UNLIMITED;
        loop {
            let request = jetstream.create_stream(config(bucket, replicas, max_bytes));
            let Err(error) = self.wait(&stream, request).await? else { return Ok(()) };
            let code = code_of(&error);
            let lacks_room = code == Some(ErrorCode::STORAGE_RESOURCES_EXCEEDED)
                || mentions(&error, "insufficient storage");
            match code {
                // Another client has created it meanwhile.
                Some(ErrorCode::STREAM_NAME_EXIST) => return Ok(()),
                Some(ErrorCode::STREAM_MAX_BYTES_REQUIRED) if max_bytes == UNLIMITED => {
                    max_bytes = self.share_of_account(bucket, replicas).await?;
                }
                _ if lacks_room && max_bytes > MIN_RESERVED_BYTES => max_bytes /= 2,
                _ if lacks_room => return Err(NatsFailure::StorageFull),
                // A server that is down for now must not cost the bucket a replica permanently.
                Some(ErrorCode::CLUSTER_NO_PEERS)
                    if replicas == 3 && !mentions(&error, "peer offline") =>
                {
                    replicas = 2;
                    max_bytes = UNLIMITED;
                }
                Some(ErrorCode::STREAM_REPLICAS_NOT_SUPPORTED | ErrorCode::NO_LIMITS)
                    if replicas > 1 =>
                {
                    replicas = 1;
                    max_bytes = UNLIMITED;
                }
                _ => return Err(failure_of(&error, &stream)),
            }
        }
    }

    /// Returns a `max_bytes` that leaves half of the account's free storage to other streams.
    async fn share_of_account(&mut self, bucket: &str, replicas: u8) -> Result<i64, NatsFailure> {
        let jetstream = self.jetstream()?;
        let account = match self.wait(".INFO", jetstream.query_account()).await {
            Err(NatsFailure::NoAnswer) => {
                return Err(NatsFailure::SizeRequired { bucket: bucket.to_owned() });
            }
            answer => answer?.map_err(|error| failure_of(&error, &stream_of(bucket)))?,
        };
        // Only an account without tiers counts each replica against its limit.
        let (limits, reserved, copies) = match account.tiers.get(&format!("R{replicas}")) {
            Some(tier) => (tier.limits, tier.reserved_storage, 1),
            None => (account.limits, account.reserved_storage, i64::from(replicas)),
        };
        let total = limits.max_storage.unwrap_or(i64::MAX) / copies;
        let free = total.saturating_sub_unsigned(reserved);
        let share = (free / 2).clamp(MIN_RESERVED_BYTES, MAX_RESERVED_BYTES);
        Ok(match limits.storage_max_stream_bytes {
            Some(limit) if limit > 0 => share.min(limit),
            _ => share,
        })
    }
}

/// The stream behind a bucket (ADR-8). When it is full, it refuses new values and keeps the old ones.
fn config(bucket: &str, replicas: u8, max_bytes: i64) -> Config {
    Config {
        name: stream_of(bucket),
        subjects: vec![subject_of(bucket, ">")],
        max_messages_per_subject: 1,
        max_bytes,
        discard: DiscardPolicy::New,
        deny_delete: true,
        allow_direct: true,
        allow_rollup: true,
        num_replicas: replicas.into(),
        ..Config::default()
    }
}
