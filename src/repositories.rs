//! Opens package repositories with the user's flags, configuration and trust records.

use kubepkg_core::index::{LeftOut, LeftOutWhy};
use kubepkg_core::time::Time;
use kubepkg_remote::Client;
use kubepkg_remote::repository::{self, OpenOptions, Repositories};

use crate::cache::Cache;
use crate::flags::Sources;
use crate::interrupt;
use crate::printer::Printer;
use crate::state::State;
use crate::units::count;

/// Opens the repositories that flags or configuration name.
pub fn open(client: &Client, sources: &Sources, printer: &Printer) -> anyhow::Result<Repositories> {
    let opened = open_to_show(client, sources, printer)?;
    for one in opened.opened() {
        let left_out = one.index.left_out.len();
        if left_out > 0 {
            printer.warn(&format!(
                "{}: {} cannot be chosen; kubepkg repo show {} says why",
                one.url,
                count(left_out, "version", "versions"),
                one.name.as_deref().unwrap_or(one.from.as_str()),
            ));
        }
    }
    Ok(opened)
}

/// [`open`] for a verb that shows what cannot be chosen and why.
pub fn open_to_show(
    client: &Client,
    sources: &Sources,
    printer: &Printer,
) -> anyhow::Result<Repositories> {
    let state = State::of_user(printer).or_read_only(printer);
    let chosen = sources.chosen(&state.read()?, printer)?;
    let tables = Cache::of_user();
    let options = OpenOptions {
        urls: &chosen.repositories,
        names: &chosen.names,
        given: &chosen.given,
        change_trust: sources.change_trust,
        max_age: sources.trust.max_age_seconds(),
        now: Time::now(),
        tables: tables.as_ref().map(|tables| tables as _),
    };
    let again = "nothing was changed; run the same command again";
    let repositories = interrupt::run(printer, again, repository::open(client, &state, &options))?;
    for warning in repositories.opened().iter().flat_map(|one| &one.warnings) {
        printer.warn(&warning.to_string());
    }
    Ok(repositories)
}

/// Why a version is not offered, in words.
pub fn why(left: &LeftOut) -> String {
    match &left.why {
        LeftOutWhy::Newer { unknown } => {
            format!("made for another kubepkg: {}", unknown.join(", "))
        }
        LeftOutWhy::Delegation { name, have, need } => {
            format!("delegation {name}: {have} of {need} signatures")
        }
        LeftOutWhy::Approvals { have, need } => format!("{have} of {need} approvals"),
    }
}
