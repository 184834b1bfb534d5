//! Key pairs and values from the conformance vectors. The keys are for tests only.

use strata_secrets::eyaml::Keys;

pub(crate) const ONE_PRIVATE: &str = include_str!("../keys/TEST-ONLY-one_private.pem");
pub(crate) const ONE_PUBLIC: &str = include_str!("../keys/TEST-ONLY-one_public.pem");
pub(crate) const TWO_PRIVATE: &str = include_str!("../keys/TEST-ONLY-two_private.pem");
pub(crate) const TWO_PRIVATE_PKCS8: &str = include_str!("../keys/TEST-ONLY-two_private_pkcs8.pem");
pub(crate) const TWO_PUBLIC: &str = include_str!("../keys/TEST-ONLY-two_public.pem");

pub(crate) fn one() -> Keys {
    Keys::from_private_pem(ONE_PRIVATE).expect("a key")
}

pub(crate) fn two() -> Keys {
    Keys::from_private_pem(TWO_PRIVATE).expect("a key")
}

/// `HELLO` with its last bytes changed.
pub(crate) const BAD_TAIL: &str = "ENC[PKCS7,MIIBeQYJKoZIhvcNAQcDoIIBajCCAWYCAQAxggEhMIIBHQIBADAFMAACAQEwDQYJKoZIhvcNAQEBBQAEggEAmfXs+qdabj+hdc4tN7TcxHQ15NHM13xeLzcTz8uKQjh+AgcTtLS/GOeuKriBAJYCGgdtY90NtobC5xASXDRrJbgjo8Qu/N/zNB5zntdOmumBEsEOhSo4Y69To9wmzuW7c5Pi60vr/R9IzVfNhsn6PP4vmpBRJA2eheGtcy42ify+3eeYVxBYc3YbAl2a4O38/Hpn+A3OAgLAI8NrOR6WI3ylUssqJY8Vq4ZAVJUdjQPUX/gBblKzya4lNpeD/9FF+euXAPDBJ7JGwdqUf2EH//ujyTIO39e8ruVDb1zB59Fl8H7MOS6btJI4jxUIBSRDbcfmOuKRFCWvLRMQPxYJHTA8BgkqhkiG9w0BBwEwHQYJYIZIAWUDBAEqBBBqs0AohM52xPd4sX36dHnBgBAhAAAAAAAAAAAAAAAAAAAA]";
/// `from-other` for the second pair.
pub(crate) const FROM_OTHER: &str = "ENC[PKCS7,MIIBeQYJKoZIhvcNAQcDoIIBajCCAWYCAQAxggEhMIIBHQIBADAFMAACAQEwDQYJKoZIhvcNAQEBBQAEggEAKzPUhurkYtles1s+sRqs64bF82Va6hEJJ0+ZkfM4ImiAjGfKrbrvjRYeVxu+G6mEkfR6nRZkPGNJQeLDimKetpdaPxOIStzxwTtTlT+gzVIImpfkLZXXM7BTMA7IkydwpN/DYhZmWSy66PHDDK8RoXYTROwhPoFHJra1wTEsaOBQkgbk+k1cr8cRUd+7giUNmgrgwtsX7KYlVq4hUkSKGOeJVE2hyR7lW2UnbfWO2UXD9+UL9rTG7mgkEZxOTtUhSI5LKQ3DIGTgmH1QSUtrIytoGyu7V3VHW8eL8fKSD9nAYznuZzE5bPE8vnQpVk5olQvtorpJhXBrkQJ1cenzlTA8BgkqhkiG9w0BBwEwHQYJYIZIAWUDBAEqBBAv4sz6zGigw8CPCzNl4lYBgBBrkokS7nRDIsRNUcrDLw1q]";
/// `hello` for the first pair.
pub(crate) const HELLO: &str = "ENC[PKCS7,MIIBeQYJKoZIhvcNAQcDoIIBajCCAWYCAQAxggEhMIIBHQIBADAFMAACAQEwDQYJKoZIhvcNAQEBBQAEggEAmfXs+qdabj+hdc4tN7TcxHQ15NHM13xeLzcTz8uKQjh+AgcTtLS/GOeuKriBAJYCGgdtY90NtobC5xASXDRrJbgjo8Qu/N/zNB5zntdOmumBEsEOhSo4Y69To9wmzuW7c5Pi60vr/R9IzVfNhsn6PP4vmpBRJA2eheGtcy42ify+3eeYVxBYc3YbAl2a4O38/Hpn+A3OAgLAI8NrOR6WI3ylUssqJY8Vq4ZAVJUdjQPUX/gBblKzya4lNpeD/9FF+euXAPDBJ7JGwdqUf2EH//ujyTIO39e8ruVDb1zB59Fl8H7MOS6btJI4jxUIBSRDbcfmOuKRFCWvLRMQPxYJHTA8BgkqhkiG9w0BBwEwHQYJYIZIAWUDBAEqBBBqs0AohM52xPd4sX36dHnBgBAhmd61ibyZBHi9cC3j3QtL]";
/// `hello` and two line breaks, from `openssl smime`.
pub(crate) const HELLO_WITH_BREAKS: &str = "ENC[PKCS7,MIIBeQYJKoZIhvcNAQcDoIIBajCCAWYCAQAxggEhMIIBHQIBADAFMAACAQEwDQYJKoZIhvcNAQEBBQAEggEAWVpiSMfoj72xspG/EDjBPUn2mCUHfTgdaUwHch17f+D7cVdS6J1oM58EOl+vbSVptNpN4EmvgcDbP57rA4DvgEwMuBxgOTH0TIqVVgQkzt/CEoK66mpgPOT0p7jfZv1IXuBlfO556myM9NhjL+MiovKSSc3bnVPHzR77BLaf/yv5qvfEQMJjk0Mgz7C0meiGaz8Hxh+bwbUbVsm8bG/BYMnhm1iHyge3F4WY5wuB21wInf4rMJptZ8uMkZudUKpglMLNE/pIE2A6ppoRVwxnxM0q5OdcG0sWvu8z2Ka/AoYvd3XKy0t6giT2DTQQfxieVBOOHhfaORH23+lyBMK/bzA8BgkqhkiG9w0BBwEwHQYJYIZIAWUDBAEqBBAJQxOpHzF5GaNB5tbxAntggBCFZxKv8C64JmM0FlPFa3PM]";
/// The bytes 0 to 255, from `openssl smime`.
pub(crate) const ALL_BYTES: &str = "ENC[PKCS7,MIICfQYJKoZIhvcNAQcDoIICbjCCAmoCAQAxggEhMIIBHQIBADAFMAACAQEwDQYJKoZIhvcNAQEBBQAEggEAPySTzdsqEB7AhZzjcuVJWXPhUlaRfasjT8fhmlJ5G7c2S+Ww6hVPuczXZwm+pPerlmmSgDhDcoQdVnVkx0cuPo0TbVmd7jE356m+QAYiEWqUIMjw6BjybdjBxbAjR5GC70C5bPW/+7gD4a6ov31WgqdXTwdKfvPPqg2aDUfIYDx4Lj9jS9LbZTlW9B3yb1vzVAaSYYGvaqovjpRLr7OUP//KaHdWX9kVpI4NVXJKTI8Magx/36JoWtOv4yuaQZBCuUQh/6UZ3Uzg3uWo/2Ic5PuYCVf8Pj/rkQUHR+ezP9ynYhjEOHcvCVSEWUbHwzFzFvXJFFd1BQXWq5TT1nDCZjCCAT4GCSqGSIb3DQEHATAdBglghkgBZQMEASoEEJk9Tzffcb2UOMskKzi+cWSAggEQE7YP2qR86z/QOhS8FodXoHGyDIpMSs0ZprK6Xg1bPwlJGPgQedcqS9GBzVxlfFZzxZWQz0+lnkbt2zfw1Et3l0z6bpi0vlbanWltwtn9hsqJlrZlZIqQwv/FxAJsAs4v2lBP8h2sploQ4DzvpeKgQDD8E3UeMw68E+5eJG3JBrZJQDrwUS0SlRDrs0OONQ7qeZNh6S8FGcHYetsaUwfDhohtKqNjSv0M5R0it+pcmdga82JlVipCTZ0kuxC9wpNXG37eKiwiy6kTsc+f5yEbnh/ZlyHWbQu8lrx3g5UqivD3OriWRZOjSf9VMHghyVDV7rcsQfgGDHYWW3LoOrpUBe7L343QoIiDzLKQxi57xqU=]";
