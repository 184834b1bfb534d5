//! Turns a diff into the lines that people read. The terminal, Markdown and the explorer only draw them.
//!
//! A [`Layout`] has a headline, blocks and closing notes. A [`Block`] lists the changes that reach the same hosts:
//!
//! ```text
//! 3 hosts
//!   ~ port  80 → 8080                        data/common.yaml:4
//!     ~ File[/etc/motd]  mode: "0644" → "0600"
//! ```
//!
//! The blocks are made in four steps:
//!
//! 1. `blocks` turns each section of the [outline](super::outline) into a tree of nodes. A key has its resources
//!    below it, and a resource its attributes. `subjects` and `statements` build the nodes, `describe` finds
//!    their words, and `rows` adds the changed lines of texts.
//! 2. `folding` joins the resources that change alike, and `order` puts the most important nodes first.
//! 3. `cut` drops the least important nodes of a long diff, and counts them.
//! 4. `fit` breaks the nodes into lines, and `shorten` leaves out what two long values share.

mod blocks;
mod cut;
mod describe;
mod fit;
mod fit_detail;
mod focus;
mod folding;
mod grouping;
mod headline;
mod largest_gap;
mod line_writer;
mod names;
pub mod node;
mod notes;
mod omitted;
mod order;
mod parts;
mod peers;
mod places;
mod repeats;
mod rows;
mod shorten;
mod sign;
mod statements;
mod subjects;
mod text_row;
mod values;
mod whole_resource;

use strata_diagnostics::one_line;
use strata_files::OldAndNew;

use super::outline::Note;
use super::{Change, Diff, Edit};
use crate::AnyFleet;
use crate::model::{HostId, Location};
pub use shorten::shortened_pair;

/// The settings of a [`Layout`]: what the diff compares, and how much of it to show.
#[derive(Clone, Copy)]
pub struct LayoutOptions<'o> {
    pub compared: Compared,
    /// The names of the two sides, if they are one pair rather than many hosts.
    pub pair: Option<OldAndNew<&'o str>>,
    /// Whether the two sides exist at the same time, as two hosts do. Neither turns into the other then.
    pub are_peers: bool,
    /// The fleet and the IDs of two compared hosts, for looking up their facts.
    pub facts: Option<(&'o dyn AnyFleet, OldAndNew<HostId>)>,
    /// Whether to list the facts in which those hosts differ. Only some kinds of site have facts.
    pub shows_facts: bool,
    /// Whether the headline has the names of sites and hosts in backticks, as it has those of files.
    pub quotes_names: bool,
    /// How much to say about a change.
    pub extent: Extent,
    /// The number of columns that a line may take.
    pub columns: usize,
    /// The number of lines above which a diff is cut. Its causes, failures and removals stay, so it
    /// may still be longer.
    pub max_lines: usize,
    /// Selects the changes to show.
    pub is_wanted: &'o dyn Fn(&Change) -> bool,
}

/// The kind of keys that a diff has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Compared {
    /// Root keys, and the resources of catalogs.
    Sites,
    /// The resources and outputs of bundles.
    Bundles,
    /// The addresses of Terraform, which destroys a resource that leaves its configuration.
    Stacks,
}

/// How much a layout says about a change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Extent {
    /// Only its key or resource, and the number of its hosts.
    Names,
    /// As much as a reviewer needs.
    Brief,
    /// All that the diff has. Nothing is folded, cut or shortened.
    Whole,
}

/// A diff in words.
#[derive(Debug)]
pub struct Layout {
    /// The answer in one line.
    pub headline: String,
    /// The hosts that change, if the first screen of the blocks does not have them all.
    pub hosts: Vec<HostId>,
    /// The changes, the worst first.
    pub blocks: Vec<Block>,
    /// The closing notes, which add what the blocks do not say.
    pub notes: Vec<Note>,
    /// Whether some changes are only counted.
    pub is_cut: bool,
}

/// A heading and its lines.
#[derive(Debug, Default)]
pub struct Block {
    /// The start of the heading, such as "3 hosts may change". It is empty if the block has no heading.
    pub title: String,
    /// The rest of the heading, if it has no hosts.
    pub subject: String,
    /// The hosts to name in the heading, in ascending order.
    pub hosts: Vec<HostId>,
    /// The lines below the heading. They have no control characters, except for tabs.
    pub lines: Vec<Line>,
}

/// One line of a [`Block`].
#[derive(Debug)]
pub struct Line {
    /// The number of columns before the sign.
    pub indent: usize,
    /// One of `+-~?!`, or a space. In a text, `…` marks a gap and `\` a remark.
    pub sign: char,
    /// Whether it is a line of a file. No space follows its sign then.
    pub is_of_text: bool,
    /// The text after the sign.
    pub pieces: Vec<Piece>,
    /// The locations at the right edge.
    pub place: Vec<Piece>,
}

/// A part of a [`Line`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Piece {
    /// The kind of text, which decides how it is drawn.
    pub style: Style,
    pub text: String,
}

/// The kinds of [`Piece`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Style {
    /// Words and values.
    Plain,
    /// The name of this root key or resource, or a path into it.
    Name(String),
    /// The part of a value that only the old side has.
    Lost,
    /// The part that only the new side has.
    Gained,
    /// A failure or a removal.
    Alarm,
    /// A count of what is left out, or a consequence.
    Faint,
    /// A location on the new side.
    Place(Location),
}

impl LayoutOptions<'_> {
    /// Asks for a brief layout of 100 columns, which is not cut.
    pub fn new(compared: Compared) -> Self {
        Self {
            compared,
            pair: None,
            are_peers: false,
            facts: None,
            shows_facts: false,
            quotes_names: false,
            extent: Extent::Brief,
            columns: 100,
            max_lines: usize::MAX,
            is_wanted: &|_| true,
        }
    }

    /// Whether the diff is one of Terraform stacks.
    pub fn has_plans(&self) -> bool {
        self.compared == Compared::Stacks
    }

    /// Writes the name of a site or a host for the headline.
    pub fn name(&self, name: &str) -> String {
        if self.quotes_names { format!("`{}`", one_line(name)) } else { one_line(name) }
    }

    /// Whether its keys are addresses such as `var.size`, whose dots need no quotes.
    fn has_addresses(&self) -> bool {
        self.compared != Compared::Sites
    }

    /// Whether to show everything, without folding, cutting or shortening.
    fn is_whole(&self) -> bool {
        self.extent == Extent::Whole
    }

    /// Whether an edit changes a resource or a whole host, rather than a key or a variable.
    fn is_resource(&self, edit: &Edit) -> bool {
        match self.compared {
            Compared::Sites => edit.is_of_resource || edit.is_of_presence(),
            Compared::Bundles | Compared::Stacks => {
                !edit.key.starts_with("var.") && !edit.key.starts_with("local.")
            }
        }
    }

    /// Whether an edit says that a resource leaves the configuration, and stays on the host.
    fn unmanages(&self, edit: &Edit) -> bool {
        !self.are_peers
            && !self.has_plans()
            && self.is_resource(edit)
            && edit.drops_resource()
            && matches!(edit.fate, None | Some(super::ResourceFate::Pruned))
    }
}

impl Diff {
    /// Puts the changes into words.
    pub fn layout(&self, options: &LayoutOptions<'_>) -> Layout {
        let mut trees = blocks::build_trees(self, options);
        let mut is_cut = false;
        if options.extent == Extent::Brief {
            is_cut = cut::cut_to_fit(&mut trees, options.max_lines, self.noun());
        }
        let mut blocks = Vec::with_capacity(trees.len());
        for tree in trees {
            blocks.push(Block { lines: fit::lines(&tree.nodes, options), ..tree.heading });
        }
        Layout {
            headline: headline::headline(self, options),
            hosts: headline::hosts_to_list(self, &blocks),
            blocks,
            notes: notes::closing_notes(self, options),
            is_cut,
        }
    }
}

impl Line {
    /// Counts its characters, with two spaces before its place.
    pub fn width(&self) -> usize {
        // A space follows the sign, except in a line of a file.
        let sign_width = if self.is_of_text { 1 } else { 2 };
        let gap = if self.place.is_empty() { 0 } else { 2 };
        self.indent + sign_width + width(&self.pieces) + gap + width(&self.place)
    }
}

impl Style {
    /// Makes a piece that shows `text` in this style.
    fn on(self, text: impl Into<String>) -> Piece {
        Piece { style: self, text: text.into() }
    }
}

/// Counts the characters of some pieces.
fn width(pieces: &[Piece]) -> usize {
    pieces.iter().map(|piece| length(&piece.text)).sum()
}

/// Counts the characters of a string. The layout gives each of them one column.
fn length(text: &str) -> usize {
    text.chars().count()
}
