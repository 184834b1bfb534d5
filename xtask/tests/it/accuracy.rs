//! Holds the table of reference suites in `docs/accuracy.md` to `conformance.toml`.
//!
//! A comment in each row names its suites. A name that ends in `/` stands for all that start with it.

const PAGE: &str = include_str!("../../../docs/accuracy.md");
const COUNTS: &str = include_str!("../../../conformance.toml");

#[test]
fn the_page_has_the_required_counts() {
    let counts: toml::Table = COUNTS.parse().unwrap();
    let suites = counts["suite"].as_table().unwrap();
    let rows: Vec<_> = PAGE.lines().filter_map(|line| line.split_once("<!-- ")).collect();
    assert_ne!(rows, [] as [(&str, &str); 0]);
    for (title, rest) in rows {
        let (names, cells) = rest.split_once(" -->").unwrap();
        let is_named = |suite: &str| {
            names
                .split(' ')
                .any(|name| suite == name || name.ends_with('/') && suite.starts_with(name))
        };
        let sum = |field: &str| -> i64 {
            let own = suites.iter().filter(|(suite, _)| is_named(suite));
            own.map(|(_, counts)| counts[field].as_integer().unwrap()).sum()
        };
        let figures: Vec<i64> =
            cells.split('|').filter_map(|cell| cell.trim().replace(',', "").parse().ok()).collect();
        let [cases, same, unsure, different] = figures[..] else { panic!("{title}: {figures:?}") };
        assert_eq!([cases, same], [sum("total"), sum("passed")], "{title}");
        assert_eq!(same + unsure + different, cases, "{title}");
    }
}
