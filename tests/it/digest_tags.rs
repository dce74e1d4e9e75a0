//! Tags of the form `sha256-<digest>`: which are images, and which are referrers lists.

use kubepkg_core::Algorithm;
use kubepkg_core::digest::DigestTag;
use kubepkg_test_support::image::{artifact, index};
use kubepkg_test_support::{Image, ImageBuilder};

use crate::command::Scratch;
use crate::served::{Mirror, send};

const APP: &str = "site.example/app";

fn image(seed: u64, algorithm: Algorithm) -> Image {
    ImageBuilder::new(seed).algorithm(algorithm).build()
}

fn tag_of(image: &Image) -> String {
    DigestTag::referrers(&image.digest()).to_string()
}

struct Site {
    server: Mirror,
    scratch: Scratch,
}

impl Site {
    fn new() -> Site {
        let scratch = Scratch::new();
        let server = Mirror::start_with(&scratch, "m", &["--anonymous-push", "--new-store"]);
        Site { server, scratch }
    }

    fn push(&self, image: &Image, tags: &[&str]) {
        let host = &self.server.host;
        for (digest, bytes) in &image.content.blobs {
            let path = format!("/v2/{APP}/blobs/uploads/?digest={digest}");
            assert_eq!(send(host, "POST", &path, "text/plain", bytes).status, 201);
        }
        let tags: Vec<_> = tags.iter().map(|tag| format!("tag={tag}")).collect();
        let path = format!("/v2/{APP}/manifests/{}?{}", image.digest(), tags.join("&"));
        let answer = send(
            host,
            "PUT",
            &path,
            &image.descriptor.media_type,
            &image.manifest(),
        );
        assert_eq!(answer.status, 201);
    }

    fn has(&self, tag: &str) -> bool {
        self.server
            .get(&format!("/v2/{APP}/manifests/{tag}"))
            .status
            == 200
    }

    fn run(&self, command: &str) {
        let line = format!("mirror {command} --store m");
        self.scratch.run(&line.split(' ').collect::<Vec<_>>()).ok();
    }

    fn collect(&self) {
        for _ in 0..4 {
            self.run("gc --untagged --grace 0s");
        }
    }

    fn prune(&self) {
        self.run("prune --keep-imports 1 --yes");
    }
}

#[test]
fn images_under_digest_tags_survive_rm_gc_and_prune() {
    for clean_up in [Site::collect, Site::prune] {
        let site = Site::new();
        let [own, child, wrapped, original, converted] =
            [1, 2, 3, 4, 5].map(|seed| image(seed, Algorithm::Sha256));
        let long = image(6, Algorithm::Sha512);
        for untagged in [&child, &wrapped, &original] {
            site.push(untagged, &[]);
        }
        let (list, wrapper) = (index(&[child]), index(std::slice::from_ref(&wrapped)));
        let cases = [
            (&own, &own),
            (&long, &long),
            (&list, &list),
            (&wrapper, &wrapped),
            (&converted, &original),
        ];
        for (image, spelled) in cases {
            site.push(image, &[&tag_of(spelled), "other"]);
            site.run(&format!("rm {APP}:other"));
            let referrers = site
                .server
                .json(&format!("/v2/{APP}/referrers/{}", spelled.digest()));
            assert_eq!(referrers["manifests"], serde_json::json!([]));
        }
        clean_up(&site);
        for (image, spelled) in cases {
            assert!(site.has(&tag_of(spelled)));
            for blob in image.content.blobs.keys() {
                site.server.body(&format!("/v2/{APP}/blobs/{blob}"));
            }
        }
    }
}

#[test]
fn a_referrers_list_goes_with_its_subject() {
    for clean_up in [Site::collect, Site::prune] {
        let site = Site::new();
        let cases = [
            (image(1, Algorithm::Sha256), &["a"][..]),
            (image(2, Algorithm::Sha256), &[]),
            (image(3, Algorithm::Sha512), &["b"]),
            (image(4, Algorithm::Sha512), &[]),
        ];
        for (subject, tags) in &cases {
            let sbom = artifact(&subject.descriptor, "application/spdx+json", b"sbom");
            site.push(subject, tags);
            site.push(&sbom, &[]);
            site.push(&index(&[sbom]), &[&tag_of(subject)]);
        }
        clean_up(&site);
        for (subject, tags) in &cases {
            assert_eq!(site.has(&tag_of(subject)), !tags.is_empty());
        }
    }
}

#[test]
fn wanted_lists_a_digest_tag_unless_it_is_a_probe() {
    let site = Site::new();
    let [held, missing] = [1, 2].map(|seed| image(seed, Algorithm::Sha256));
    site.push(&held, &["1"]);
    for tag in [tag_of(&held), tag_of(&missing), tag_of(&missing) + ".sig"] {
        assert!(!site.has(&tag));
    }
    site.server.stop();
    let wanted = site
        .scratch
        .run(&["mirror", "wanted", "--store", "m", "--references"]);
    assert_eq!(wanted.ok().stdout, format!("{APP}:{}\n", tag_of(&missing)));
}
