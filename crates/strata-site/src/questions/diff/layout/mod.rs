//! The lines that people read in a diff. The terminal, Markdown and the explorer only draw them.
//!
//! 1. `blocks` turns each section of the [outline](super::outline) into a tree of nodes. A key has its resources
//!    below it, and a resource its attributes. `describe`, `values` and `rows` find the words.
//!    `focus` leaves out the lines of a text that say nothing new.
//! 2. `folding` joins the resources that change alike.
//! 3. `cut` drops the least telling nodes of a long diff, and counts them.
//! 4. `fit` breaks the nodes into lines, and `shorten` leaves out what two values share.

mod blocks;
mod cut;
mod describe;
mod fit;
mod focus;
mod folding;
mod headline;
mod names;
mod node;
mod notes;
mod peers;
mod rows;
mod shorten;
mod subjects;
mod values;

use super::outline::Note;
use super::{Change, Diff, Edit};
use crate::kinds::any_fleet::AnyFleet;
use crate::model::{About, HostId, Location};
pub use shorten::shortened_pair;

/// What a diff compares, and how much of it to show.
#[derive(Clone, Copy)]
#[non_exhaustive]
pub struct LayoutOptions<'o> {
    /// What its keys are.
    pub compared: Compared,
    /// The names of the two sides, if they are one pair rather than many hosts.
    pub pair: Option<[&'o str; 2]>,
    /// Whether those exist side by side, so that neither turns into the other.
    pub are_peers: bool,
    /// For two hosts, where their facts are.
    pub facts: Option<(&'o dyn AnyFleet, [HostId; 2])>,
    /// How much to say about a change.
    pub extent: Extent,
    /// The width to fit.
    pub columns: usize,
    /// A longer diff is cut. Its causes, failures and removals stay, so it may still be longer.
    pub max_lines: usize,
    /// Selects the changes to show.
    pub is_wanted: &'o dyn Fn(&Change) -> bool,
}

/// What the keys of a diff are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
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
#[non_exhaustive]
pub enum Extent {
    /// Only its key or resource, and the number of its hosts.
    Names,
    /// What a reviewer needs.
    Brief,
    /// All that the diff has. Nothing is folded, cut or shortened.
    Whole,
}

/// A diff in words.
#[derive(Debug)]
#[non_exhaustive]
pub struct Layout {
    /// The answer in one line.
    pub headline: String,
    /// The hosts that change, if the first screen of the blocks does not have them all.
    pub hosts: Vec<HostId>,
    /// The worst first.
    pub blocks: Vec<Block>,
    /// What the blocks do not say.
    pub notes: Vec<Note>,
    /// Whether some changes are only counted.
    pub is_cut: bool,
}

/// A heading and its lines.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct Block {
    /// Such as "3 hosts may change". A block without one has no heading.
    pub title: String,
    /// The rest of the heading, if it has no hosts.
    pub subject: String,
    /// The hosts to name in the heading, in ascending order.
    pub hosts: Vec<HostId>,
    /// They have no control characters, except for tabs.
    pub lines: Vec<Line>,
}

/// One line of a [`Block`].
#[derive(Debug)]
#[non_exhaustive]
pub struct Line {
    /// The columns before the sign.
    pub indent: usize,
    /// One of `+-~?!`, a space, or the sign of a [row of text](super::Excerpt::rows).
    pub sign: char,
    /// Whether it is a line of a file. No space follows its sign then.
    pub is_of_text: bool,
    /// What follows the sign.
    pub pieces: Vec<Piece>,
    /// The locations at the right edge.
    pub place: Vec<Piece>,
}

/// A part of a [`Line`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Piece {
    /// What it is.
    pub style: Style,
    /// What it says.
    pub text: String,
}

/// The kinds of [`Piece`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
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
            extent: Extent::Brief,
            columns: 100,
            max_lines: usize::MAX,
            is_wanted: &|_| true,
        }
    }

    /// Like [`Self::new`], for a diff of a kind of site.
    pub fn of_kind(about: &About) -> Self {
        Self::new(if about.has_plans { Compared::Stacks } else { Compared::Sites })
    }

    /// See [`About::has_plans`].
    pub fn has_plans(&self) -> bool {
        self.compared == Compared::Stacks
    }

    fn is_whole(&self) -> bool {
        self.extent == Extent::Whole
    }

    fn is_resource(&self, edit: &Edit) -> bool {
        match self.compared {
            Compared::Sites => edit.is_of_resource() || edit.is_of_presence(),
            Compared::Bundles | Compared::Stacks => {
                !edit.key.starts_with("var.") && !edit.key.starts_with("local.")
            }
        }
    }

    /// Whether an edit says that a resource leaves the configuration, and stays on the host.
    fn unmanages(&self, edit: &Edit) -> bool {
        !self.are_peers && !self.has_plans() && self.is_resource(edit) && edit.drops_resource()
    }
}

impl Diff {
    /// Puts the changes into words.
    pub fn layout(&self, options: &LayoutOptions<'_>) -> Layout {
        let mut trees = blocks::of(self, options);
        let is_cut = options.extent == Extent::Brief
            && cut::shorten(&mut trees, options.max_lines, self.noun());
        let blocks = trees
            .into_iter()
            .map(|it| Block { lines: fit::lines(&it.nodes, options), ..it.heading });
        let blocks: Vec<_> = blocks.collect();
        Layout {
            headline: headline::of(self, options),
            hosts: headline::hosts(self, &blocks),
            blocks,
            notes: notes::of(self, options),
            is_cut,
        }
    }
}

impl Line {
    /// Counts its characters, with two spaces before its place.
    pub fn width(&self) -> usize {
        let gap = if self.place.is_empty() { 0 } else { 2 };
        self.indent + 2 - usize::from(self.is_of_text)
            + width(&self.pieces)
            + gap
            + width(&self.place)
    }
}

impl Style {
    fn on(self, text: impl Into<String>) -> Piece {
        Piece { style: self, text: text.into() }
    }
}

fn width(pieces: &[Piece]) -> usize {
    pieces.iter().map(|it| length(&it.text)).sum()
}

fn length(text: &str) -> usize {
    text.chars().count()
}
