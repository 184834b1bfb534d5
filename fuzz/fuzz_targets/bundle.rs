//! Fuzzes the bundle reader, with raw bytes and with bytes wrapped in a valid archive and digest.
#![no_main]

use sha2::{Digest as _, Sha256};
use strata_manifest::bundle::{Bundle, encode};

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| {
    check(bytes);
    check(&framed(bytes));
});

/// A bundle that decodes must round-trip and be printable.
fn check(bytes: &[u8]) {
    if let Ok(bundle) = Bundle::read(bytes) {
        let again = encode(bundle.catalog()).expect("a decoded bundle encodes");
        assert_eq!(again.digest, bundle.digest());
        assert!(again.bytes == bytes, "the bundle round-trips");
        assert!(bundle.catalog_json(true).len() + 512 <= bytes.len());
        let _ = (bundle.catalog_value(false), bundle.catalog_value(true));
    }
}

/// Wraps a desired state (`{"outputs":…` without the brace) in a bundle with no assets.
fn framed(state: &[u8]) -> Vec<u8> {
    let mut hash = Sha256::new();
    hash.update(b"{");
    hash.update(state);
    let digest: String = hash.finalize().iter().map(|byte| format!("{byte:02x}")).collect();
    let mut catalog =
        format!(r#"{{"format":"strata-bundle/1","digest":"sha256:{digest}","#).into_bytes();
    catalog.extend_from_slice(state);

    // Reuse an empty bundle's header, with a new size and checksum.
    let empty = encode(&strata_manifest::Catalog::default()).expect("an empty bundle").bytes;
    let mut bundle = empty[..512].to_vec();
    bundle[124..135].copy_from_slice(format!("{:011o}", catalog.len()).as_bytes());
    bundle[148..156].fill(b' ');
    let sum: u32 = bundle.iter().map(|byte| u32::from(*byte)).sum();
    bundle[148..156].copy_from_slice(format!("{sum:06o}\0 ").as_bytes());
    bundle.extend_from_slice(&catalog);
    bundle.resize(bundle.len().next_multiple_of(512) + 1024, 0);
    bundle
}
