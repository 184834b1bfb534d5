//! The page that explains each message code.
//!
//! The Markdown files beside this one are both the manual and the output of `strata explain`.
//! They are split into pages at compile time.

mod page;

pub use page::Page;

macro_rules! families {
    ($($name:ident: $file:literal,)*) => {
        $(
            #[doc = concat!("The pages of `docs/messages/", $file, "`.")]
            pub const $name: &[Page] = {
                const MARKDOWN: &str = include_str!($file);
                &page::parse::<{ page::count(MARKDOWN) }>(MARKDOWN)
            };
        )*

        /// Returns all pages, family by family.
        pub fn pages() -> impl Iterator<Item = &'static Page> {
            [$($name),*].into_iter().flatten()
        }
    };
}

families! {
    HCL_SYNTAX: "hcl-syntax.md",
    HCL_JSON: "hcl-json.md",
    HCL_SCHEMA: "hcl-schema.md",
    HCL_EVALUATION: "hcl-evaluation.md",
    HCL_DYNAMIC: "hcl-dynamic.md",
    HCL_DECODING: "hcl-decoding.md",
    HCL_STATIC: "hcl-static.md",
    HCL_TYPES: "hcl-types.md",
    HCL_FUNCTIONS: "hcl-functions.md",
    CONVERT: "convert.md",
    DATA: "data.md",
    MERGE: "merge.md",
    HIERA: "hiera.md",
    FACTS: "facts.md",
    EXPR: "expr.md",
    JET: "jet.md",
    DOCUMENTS: "documents.md",
    CCM_MANIFESTS: "ccm-manifests.md",
    LAYERS: "layers.md",
    CONFIGURATIONS: "configurations.md",
    BUNDLES: "bundles.md",
    COMMANDS: "commands.md",
}

/// Returns the page for a code.
pub fn page(code: &str) -> Option<&'static Page> {
    pages().find(|page| page.code == code)
}
