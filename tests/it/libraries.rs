//! The libraries as other programs call them, under current and former paths.

use std::collections::BTreeMap;

use kubepkg_core::location::CanonicalUrl;
use kubepkg_core::time::Time;
use kubepkg_core::trust::{Given, Remembered, TrustStore as _};
use kubepkg_importer::StoreTrust;
use kubepkg_mirror::store::{FileStore, OpenMode};
use kubepkg_remote::repository::{self, OpenOptions, RepositoryError};
use kubepkg_remote::{Client, Options};
use tokio::runtime::Runtime;

use crate::publisher::{Publisher, hours_ago};

fn connect(publisher: &Publisher) -> (Client, [CanonicalUrl; 1], Given) {
    let given = Given {
        keys: vec![publisher.key.public().unwrap()],
        ..Given::default()
    };
    (
        Client::new(Options::default()).unwrap(),
        [publisher.repo().parse().unwrap()],
        given,
    )
}

/// Requires `Send`, as a controller that spawns the future does.
fn block_on<T>(future: impl Future<Output = T> + Send) -> T {
    Runtime::new().unwrap().block_on(future)
}

#[test]
fn trust_records_in_a_store_prevent_a_rollback() {
    let (publisher, _) = Publisher::of_web();
    let (client, urls, given) = connect(&publisher);
    let options = OpenOptions {
        urls: &urls,
        names: &BTreeMap::new(),
        given: &given,
        change_trust: false,
        max_age: None,
        now: Time::now(),
        tables: None,
    };
    block_on(async {
        let store =
            FileStore::open(publisher.scratch.path("store"), OpenMode::OpenOrCreate).unwrap();
        let records = StoreTrust::new(&store, urls.clone(), &given, options.now);
        let open = || repository::open::<_, anyhow::Error>(&client, &records, &options);
        assert!(
            open().await.unwrap().opened()[0]
                .index
                .packages
                .contains_key("web")
        );

        let (stale, current) = (Remembered::default(), records.load().await.unwrap());
        assert!(!records.save(&stale, &current).await.unwrap());

        publisher.publish_at(&[], hours_ago(20));
        let error = open().await.unwrap_err();
        assert!(matches!(
            error.downcast_ref(),
            Some(RepositoryError::Trust { .. })
        ));
        assert_eq!(records.load().await.unwrap(), current);
    });
}

#[test]
#[allow(deprecated)]
fn former_repository_paths_keep_their_signatures() {
    use kubepkg_bundler::CreateError;
    use kubepkg_bundler::repositories::{
        Accepted, Chain, How, Place, Tables, entries, load_index, places,
    };

    let (publisher, _) = Publisher::of_web();
    let (client, urls, given) = connect(&publisher);
    let records = Remembered::default();
    block_on(async {
        let places: Result<Vec<Place>, CreateError> = places(&client, &urls).await;
        let places = places.unwrap();
        let entries: Result<_, CreateError> = entries(&given, &places, &records, false);
        let entries = entries.unwrap();
        let how = How {
            chain: Chain::New,
            tables: None::<&dyn Tables>,
        };
        let load = || {
            load_index(
                &client,
                &places[0],
                &entries[0],
                &records,
                records.clock(Time::now()),
                how,
            )
        };
        let Accepted { verdict, files } = load().await.unwrap();
        assert_eq!((verdict.signed_by.len(), files.len()), (1, 2));
        publisher
            .upstream
            .put_file("/index.yaml", b"changed".to_vec());
        assert!(matches!(load().await, Err(CreateError::Trust { .. })));
    });
}

#[test]
#[allow(deprecated)]
fn former_helm_paths_keep_their_error_type() {
    use kubepkg_images::{Error, chart, helm};

    assert!(matches!(
        helm::Helm::find(None, &[]),
        Err(Error::NoHelm { .. })
    ));
    let chart: Result<kubepkg_images::Chart, _> = chart::Chart::from_archive("x.tgz", b"text");
    assert!(matches!(chart, Err(Error::Chart { .. })));
    assert_eq!(helm::OLDEST, kubepkg_helm::MIN_VERSION);
}
