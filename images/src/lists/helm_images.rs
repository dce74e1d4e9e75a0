//! Output of the Helm plugin `helm images`.
//!
//! `get -o json` and `-o yaml` print a list of objects, each with its images; `all` nests such a
//! list under each release. In `-o table`, cells are centred, long cells wrap, and a cell that
//! repeats the one above is empty. Without `-o`, `get` prints a plain list.

use kubepkg_core::yaml::{Node, Value};

use super::document::{Reader, strings};
use super::gather::Gather;
use super::looks::brief;
use super::text::lines;
use crate::walk::child;

/// The member in which `helm images all` nests the images of a release.
const RELEASE: &str = "images_from_release";

/// The columns of the table.
const COLUMNS: [&str; 3] = ["Name", "Kind", "Image"];

/// What to give instead of something that cannot be read.
const INSTEAD: &str = "give what helm images get prints without -o, or with -o json";

/// Whether a list item is an object with images or a release.
pub(super) fn is_item(item: &Node<'_>) -> bool {
    child(item, "image").is_some() || child(item, RELEASE).is_some()
}

/// Reads a list of objects or releases.
pub(super) fn read(reader: &mut Reader<'_>, root: &Node<'_>) {
    let Value::List(items) = &root.value else {
        return;
    };
    for item in items {
        match child(item, RELEASE) {
            Some(_) => read_release(reader, item),
            None => read_object(reader, item),
        }
    }
}

fn read_release(reader: &mut Reader<'_>, release: &Node<'_>) {
    for item in reader.list(release, RELEASE) {
        match &item.value {
            Value::Text(image) => {
                let line = reader.line(item);
                reader.gather.image(line, image, None);
            }
            _ => read_object(reader, item),
        }
    }
}

fn read_object(reader: &mut Reader<'_>, object: &Node<'_>) {
    let Value::Map(members) = &object.value else {
        return reader.fault(object, "this is no object of helm images", INSTEAD);
    };
    let unknown = members
        .iter()
        .find(|(key, _)| !matches!(key.as_ref(), "kind" | "name" | "image"));
    if let Some((key, value)) = unknown {
        let what = format!("helm images writes no member {}", brief(key));
        return reader.fault(value, what, INSTEAD);
    }
    match reader.member(object, "image") {
        // an object that runs nothing
        None => {}
        Some(images) if matches!(images.value, Value::List(_)) => strings(reader, images),
        Some(other) => reader.fault(other, "image is no list", INSTEAD),
    }
}

/// Reads the table.
pub(super) fn table(text: &str, gather: &mut Gather) {
    let mut headed = false;
    for (line, text) in lines(text) {
        let row = text.trim();
        let frame = |c: char| "+-|┌┬┐├┼┤└┴┘─│ ".contains(c);
        if row.is_empty() || row.starts_with('#') || row.chars().all(frame) {
            continue;
        }
        let cells = cells(row);
        match (&cells, headed) {
            (Some(cells), false)
                if cells
                    .iter()
                    .zip(COLUMNS)
                    .all(|(cell, name)| cell.eq_ignore_ascii_case(name)) =>
            {
                headed = true;
            }
            (Some([_, _, images]), true) => {
                for image in images.split(|c: char| c == ',' || c.is_whitespace()) {
                    if !image.is_empty() {
                        gather.image(line, image, None);
                    }
                }
            }
            _ => {
                let what = format!("{} is no row of the table of helm images", brief(row));
                return gather.fault(line, what, INSTEAD);
            }
        }
    }
}

/// The three cells of a row.
fn cells(row: &str) -> Option<[&str; 3]> {
    let inner = row.strip_prefix(['|', '│'])?.strip_suffix(['|', '│'])?;
    let mut cells = inner.split(['|', '│']).map(str::trim);
    let three = [cells.next()?, cells.next()?, cells.next()?];
    cells.next().is_none().then_some(three)
}
