//! The flags for content without packages: images, charts and files, named singly or in lists.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::str::FromStr;

use kubepkg_bundler::{Chart, LooseFile, Unpackaged};
use kubepkg_core::error::shown;
use kubepkg_core::file::FileName;
use kubepkg_core::location::redacted;
use kubepkg_core::reference::Reference;
use kubepkg_images::lists::{self, ListedChart, ListedImage};

use super::lists::{content, display_name, is_stdin, read_wanted};
use crate::error::CommandError;
use crate::printer::Printer;

const HEADING: &str = "Content without packages";

const FILE_FORM: &str = "write it as PATH=NAME: the local path, then its name in the mirror";

/// Flags that name content without packages.
#[derive(Debug, clap::Args)]
pub struct UnpackagedFlags {
    /// Carry this image too, by tag, digest or both (repeatable)
    #[arg(help_heading = HEADING, long, value_name = "REF")]
    pub image: Vec<Reference>,
    /// Carry the images (and charts) that this list names; - for stdin (repeatable). One reference
    /// a line, or a list of Hauler, Zarf, k3s, Rancher, oc-mirror, `helm images`, `kubepkg images`
    #[arg(help_heading = HEADING, long, value_name = "FILE")]
    pub images_from: Vec<PathBuf>,
    /// Carry the images that a mirror lacked; - for stdin. FILE is the output of `mirror wanted`
    /// with --references or -o json. Unavailable images are left out with a warning
    #[arg(help_heading = HEADING, long, value_name = "FILE")]
    pub wanted: Option<PathBuf>,
    /// Carry this chart too, without its images (repeatable): https://…/NAME@VERSION or
    /// oci://…/NAME:VERSION
    #[arg(help_heading = HEADING, long, value_name = "CHART")]
    pub chart: Vec<String>,
    /// Carry the local file PATH; the mirror serves it as /files/NAME (repeatable):
    /// ./downloads/k3s=k3s
    #[arg(help_heading = HEADING, long, value_name = "PATH=NAME")]
    pub file: Vec<FileArgument>,
}

/// `PATH=NAME`.
#[derive(Clone, Debug)]
pub struct FileArgument(LooseFile);

/// Parses `--chart`. The flag parser would repeat a refused URL with its secrets.
fn parse_chart(text: &str) -> Result<Chart, CommandError> {
    let (front, query) = text.split_at(text.find('?').unwrap_or(text.len()));
    // The query may also follow the repository: `URL?QUERY/NAME@VERSION`.
    split_chart(front, query)
        .or_else(|why| split_chart(text, "").map_err(|_| why))
        .map_err(|why| CommandError::usage(why).at(format!("--chart {}", redacted(text))))
}

/// Parses `URL/NAME@VERSION` or `oci://HOST/PATH/NAME:VERSION`.
fn split_chart(text: &str, query: &str) -> Result<Chart, String> {
    let form = "write it as https://charts.example.com/NAME@1.2.3 or \
                    oci://registry.example.com/charts/NAME:1.2.3";
    let separator = if text.starts_with("oci://") { ':' } else { '@' };
    if text.starts_with("oci://")
        && let Some((_, suffix)) = text.rsplit_once('@')
    {
        let why = if suffix.contains('/') {
            "an oci:// URL cannot hold a login; use `helm registry login` or --registry-config FILE"
        } else if suffix.contains(':') {
            "an OCI chart is named by its exact version, not by a digest: NAME:1.2.3"
        } else {
            "the version of an OCI chart follows ':', not '@': NAME:1.2.3"
        };
        return Err(why.to_owned());
    }
    let (place, version) = text
        .rsplit_once(separator)
        .filter(|(_, version)| !version.contains('/'))
        .ok_or_else(|| format!("it has no version; {form}"))?;
    let (repository, name) = place
        .rsplit_once('/')
        .filter(|(repository, _)| repository.contains("://") && !repository.ends_with(":/"))
        .ok_or_else(|| form.to_owned())?;
    chart(&format!("{repository}{query}"), name, version)
}

fn chart(repository: &str, name: &str, version: &str) -> Result<Chart, String> {
    if name.is_empty() || version.is_empty() {
        return Err("a chart has a name and a version".to_owned());
    }
    if version.contains(['~', '^', '*', '<', '>', '=', '|', ',', ' ']) || version.ends_with(".x") {
        return Err(format!(
            "\"{}\" is a range; give an exact version such as 1.2.3",
            shown(version)
        ));
    }
    Ok(Chart {
        repository: repository.parse().map_err(|e| format!("{e}"))?,
        name: name.to_owned(),
        version: version.to_owned(),
    })
}

/// Adds `chart`, unless another URL with the same place in the mirror is there already.
fn add_chart(charts: &mut BTreeSet<Chart>, chart: Chart) -> Result<(), CommandError> {
    if let Some(other) = charts.get(&chart)
        && other.repository.with_secrets() != chart.repository.with_secrets()
    {
        let why = format!(
            "chart {} {} is named by two URLs that differ only in their query or login",
            shown(&chart.name),
            shown(&chart.version)
        );
        return Err(CommandError::usage(why)
            .at(&chart.repository)
            .hint("keep one of them: a mirror stores both under the same name"));
    }
    charts.insert(chart);
    Ok(())
}

impl FromStr for FileArgument {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        // a name may hold '=', and a path seldom does
        let (path, name) = text.split_once('=').ok_or(FILE_FORM)?;
        if path.is_empty() {
            return Err("there is no path before '='".to_owned());
        }
        let name: FileName = name.parse().map_err(|e| format!("{e}; {FILE_FORM}"))?;
        Ok(FileArgument(LooseFile {
            path: path.into(),
            name,
        }))
    }
}

impl UnpackagedFlags {
    /// Whether nothing is named.
    pub fn is_empty(&self) -> bool {
        self.image.is_empty()
            && self.images_from.is_empty()
            && self.wanted.is_none()
            && self.chart.is_empty()
            && self.file.is_empty()
    }

    /// Everything that is named; reads the lists.
    pub fn read(&self, any_platform: bool, printer: &Printer) -> anyhow::Result<Unpackaged> {
        let mut all = Unpackaged {
            images: self.image.iter().cloned().collect(),
            charts: BTreeSet::new(),
            wanted: BTreeSet::new(),
            files: Vec::new(),
        };
        for text in &self.chart {
            add_chart(&mut all.charts, parse_chart(text)?)?;
        }
        for file in &self.file {
            if !all.files.contains(&file.0) {
                all.files.push(file.0.clone());
            }
        }
        let lists = self.images_from.iter().chain(&self.wanted);
        if lists.filter(|file| is_stdin(file)).count() > 1 {
            return Err(CommandError::usage("stdin can be read once only")
                .at("-")
                .into());
        }
        if let Some(file) = &self.wanted {
            all.wanted = read_wanted(file, printer)?;
        }
        for file in &self.images_from {
            let list = lists::read(&content(file)?, &display_name(file))?;
            for note in &list.notes {
                printer.warn(&format!("{}: {note}", display_name(file)));
            }
            let mut partial = BTreeSet::new();
            for image in &list.images {
                all.images.insert(reference(file, image)?);
                partial.extend(image.platform.as_deref());
            }
            if any_platform && !partial.is_empty() {
                let partial: Vec<&str> = partial.into_iter().collect();
                printer.warn(&format!(
                    "{} wants some images for {} only; all platforms are carried. --platform \
                     chooses for the whole bundle",
                    display_name(file),
                    partial.join(", ")
                ));
            }
            for listed in &list.charts {
                add_chart(&mut all.charts, listed_chart(file, listed)?)?;
            }
        }
        Ok(all)
    }
}

/// The reference of an image; the list was read by the same rules.
fn reference(file: &Path, image: &ListedImage) -> Result<Reference, CommandError> {
    image.reference.parse().map_err(|error| {
        let place = format!("{}, line {}", display_name(file), image.line);
        CommandError::usage(format!("{error}")).at(place)
    })
}

fn listed_chart(file: &Path, listed: &ListedChart) -> Result<Chart, CommandError> {
    let wrong = |why: String| {
        CommandError::usage(format!("chart {}: {why}", listed.name)).at(format!(
            "{}, line {}",
            display_name(file),
            listed.line
        ))
    };
    let Some(version) = &listed.version else {
        return Err(wrong("it has no version".to_owned())
            .hint("write the exact version into the list; which one is newest changes"));
    };
    chart(&listed.repository, &listed.name, version).map_err(wrong)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn charts_are_named_by_repository_name_and_version() {
        for (text, repository, name, version) in [
            (
                "https://charts.example.com/stable/web@1.2.3+up1",
                "https://charts.example.com/stable",
                "web",
                "1.2.3+up1",
            ),
            (
                "oci://r.example.com:5000/charts/web:1.2.3",
                "oci://r.example.com:5000/charts",
                "web",
                "1.2.3",
            ),
            (
                "http://127.0.0.1:80/web@v1",
                "http://127.0.0.1:80",
                "web",
                "v1",
            ),
        ] {
            let chart = parse_chart(text).unwrap();
            assert_eq!(chart.repository, repository.parse().unwrap());
            assert_eq!((&*chart.name, &*chart.version), (name, version));
        }
        for bad in [
            "web@1",
            "https://charts.example.com/web@~0.1",
            "oci://r.example.com/web:1.x",
            "https://web@1",
            "https://charts.example.com/web",
            "oci://r.example.com:5000/web",
            "oci://r.example.com/web:1@sha256:00",
            "https://charts.example.com/@1",
        ] {
            assert!(parse_chart(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn an_at_sign_in_an_oci_chart_is_explained_by_what_follows_it() {
        for (text, reason) in [
            ("oci://r.example.com/web@0.1.0", "follows ':', not '@'"),
            ("oci://r.example.com/web@sha256:00", "not by a digest"),
            ("oci://ann:pw@r.example.com/web:1", "cannot hold a login"),
        ] {
            let error = parse_chart(text).unwrap_err().to_string();
            assert!(error.contains(reason), "{error}");
        }
    }

    #[test]
    fn one_chart_with_two_queries_is_refused_without_showing_them() {
        let mut charts = BTreeSet::new();
        let mut add = |text| add_chart(&mut charts, parse_chart(text).unwrap());
        add("https://example.com/web@1?token=a").unwrap();
        add("https://example.com/web@1?token=a").unwrap();
        let error = add("https://example.com/web@1?token=b").unwrap_err();
        assert!(error.to_string().contains("differ only in their query"));
        assert!(!format!("{error:?}").contains("token"));
    }

    #[test]
    fn a_file_has_a_path_and_a_name() {
        let file = "dist/k3s=bin/k3s=1".parse::<FileArgument>().unwrap().0;
        assert_eq!(file.path, Path::new("dist/k3s"));
        assert_eq!(file.name.as_str(), "bin/k3s=1");
        for bad in ["k3s", "=k3s", "k3s=", "k3s=../k3s"] {
            assert!(bad.parse::<FileArgument>().is_err(), "{bad}");
        }
    }
}
