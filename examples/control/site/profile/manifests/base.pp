class profile::base (
  String $timezone,
) {}
