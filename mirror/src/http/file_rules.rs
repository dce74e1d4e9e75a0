//! Loads the names of the carried files that a request can reach, before it is authorized.

use kubepkg_core::name::RepositoryName;

use super::beside::Beside;
use super::{Asking, Shared, files};
use crate::namespace::Own;
use crate::route::{Begin, Endpoint, RouteError, Write};
use crate::source::Age;

/// The repositories that a request can read or change.
enum Scope {
    All,
    Only(Vec<RepositoryName>),
}

/// A failure leaves names unknown, which can only deny access. The handler reports store errors.
pub(super) async fn load_names(
    shared: &Shared,
    asking: &Asking,
    endpoint: &Result<Endpoint, RouteError>,
) {
    let Some(gate) = shared.gate.as_ref().filter(|gate| gate.has_file_rules()) else {
        return;
    };
    let scope = scope(shared, asking, endpoint);
    let needed = |repository: &RepositoryName| gate.needs_file_name(repository);
    if matches!(&scope, Scope::Only(repositories) if !repositories.iter().any(needed)) {
        return;
    }
    let Ok(names) = shared.source.names(Age::Now).await else {
        return;
    };
    let mut repositories = match scope {
        Scope::All => files::repositories(&names)
            .map(|(name, _)| name.clone())
            .collect(),
        Scope::Only(repositories) => repositories,
    };
    repositories.retain(needed);
    gate.load_file_names(&shared.source, &names, repositories)
        .await;
}

fn scope(shared: &Shared, asking: &Asking, endpoint: &Result<Endpoint, RouteError>) -> Scope {
    let own = Own {
        host: asking.host(),
        names: &shared.own_names,
    };
    match endpoint {
        Ok(Endpoint::Catalog(_)) => Scope::All,
        Ok(Endpoint::Repository(place, _)) => Scope::Only(place.candidates(own)),
        Ok(Endpoint::Write(place, write)) => {
            let source = match write {
                Write::Begin(Begin::Mount { from, .. }) => from.clone(),
                _ => None,
            };
            Scope::Only(place.written(own).into_iter().chain(source).collect())
        }
        Err(RouteError::Elsewhere) => match Beside::of(asking.path()) {
            Beside::Page | Beside::Metrics | Beside::Files("") => Scope::All,
            _ => Scope::Only(Vec::new()),
        },
        Ok(Endpoint::Base) | Err(_) => Scope::Only(Vec::new()),
    }
}
