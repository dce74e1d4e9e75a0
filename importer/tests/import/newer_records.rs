//! A trust record that a newer release wrote is neither used nor dropped.

use kubepkg_core::store::{Batch, Cause, Change, Store as _};
use kubepkg_core::trust::{KNOWN_ID, entry_id};
use kubepkg_importer::{ImportError, reset, withdrawals};

use crate::site::{Publisher, Site, URL, app, hours_ago, now};

#[tokio::test]
async fn import_and_reset_ask_for_a_newer_kubepkg() {
    let publisher = Publisher::new(URL);
    let web = app("web", "1.0.0", "registry.example.com/web:1");
    let bundle = publisher.bundle(hours_ago(1), &[&web], &[&web]);
    let id = entry_id(&URL.parse().unwrap());
    for entry in [id.as_str(), KNOWN_ID] {
        let site = Site::new();
        site.import(&publisher, &bundle).await.unwrap();
        let store = site.store();
        let mut record = store.trust(entry).await.unwrap().unwrap();
        record["version"] = 99.into();
        let changes = vec![Change::Trust {
            entry: entry.to_owned(),
            new: Some(record),
        }];
        store
            .commit(
                1,
                Batch {
                    at: now(),
                    cause: Cause::Push,
                    changes,
                },
            )
            .await
            .unwrap();

        for error in [
            site.import(&publisher, &bundle).await.unwrap_err(),
            reset(&store, &id, now()).await.unwrap_err(),
        ] {
            assert!(matches!(error, ImportError::NewerRecord(_)), "{error}");
        }
        assert_eq!(withdrawals(&store).await.errors.len(), 1);
        assert_eq!(store.sequence().await.unwrap(), 2);
    }
}
