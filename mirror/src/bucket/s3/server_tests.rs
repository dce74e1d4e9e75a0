//! The real S3 client against answers that only some servers give.

use std::collections::VecDeque;
use std::convert::Infallible;
use std::sync::{Arc, Mutex};

use bytes::Bytes;
use http::{Request, Response};
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use tokio::net::TcpListener;

use super::{Bucket, S3};

/// A bucket whose server expects these methods in order, and answers each with its status.
async fn scripted(script: &[(&'static str, u16)]) -> Bucket {
    let script = Arc::new(Mutex::new(VecDeque::from(script.to_vec())));
    let service = service_fn(move |request: Request<Incoming>| {
        let status = match script.lock().unwrap().pop_front() {
            Some((method, status)) if request.method() == method => status,
            _ => 405,
        };
        let response = Response::builder()
            .status(status)
            .header("etag", "\"1\"")
            .header("content-length", "0")
            .header("last-modified", "Tue, 01 Dec 2026 00:00:00 GMT");
        std::future::ready(Ok::<_, Infallible>(response.body(String::new()).unwrap()))
    });
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let endpoint = format!("http://{}", listener.local_addr().unwrap());
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            tokio::spawn(
                http1::Builder::new().serve_connection(TokioIo::new(stream), service.clone()),
            );
        }
    });
    let settings = [
        ("AWS_ACCESS_KEY_ID", "key"),
        ("AWS_SECRET_ACCESS_KEY", "secret"),
        ("AWS_ALLOW_HTTP", "true"),
        ("AWS_ENDPOINT_URL", endpoint.as_str()),
    ];
    let s3 = S3 {
        bucket: "mirror".to_owned(),
        prefix: "site".to_owned(),
        settings: settings.map(|(k, v)| (k.to_owned(), v.to_owned())).into(),
    };
    s3.open().unwrap()
}

async fn create(script: &[(&'static str, u16)]) -> Result<bool, String> {
    let created = scripted(script).await.create("key", Bytes::new()).await;
    created.map_err(|(_, error)| format!("{error:?}"))
}

#[tokio::test]
async fn a_create_is_retried_after_409() {
    let script = [("PUT", 409), ("HEAD", 404), ("PUT", 200)];
    assert_eq!(create(&script).await, Ok(true));
}

#[tokio::test]
async fn a_create_loses_to_an_object_that_exists() {
    assert_eq!(create(&[("PUT", 412)]).await, Ok(false));
    assert_eq!(create(&[("PUT", 409), ("HEAD", 200)]).await, Ok(false));
}

#[tokio::test]
async fn endless_conflicts_are_an_error() {
    let script = [("PUT", 409), ("HEAD", 404)].repeat(100);
    let error = create(&script).await.unwrap_err();
    assert!(error.contains("409 Conflict"), "{error}");
}

#[tokio::test]
async fn deleting_needs_no_bulk_api() {
    for status in [204, 404] {
        let bucket = scripted(&[("DELETE", status)]).await;
        bucket.delete("key").await.unwrap();
    }
}
