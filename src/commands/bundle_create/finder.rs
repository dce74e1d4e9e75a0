//! Finds the images of a chart for the bundler, the way `kubepkg images` does.

use std::path::PathBuf;

use kubepkg_bundler::{ChartContent, FindError, FoundImages, ImageFinder, Release};
use kubepkg_core::error::shown;
use kubepkg_helm::{Helm, Options};
use kubepkg_images::{Chart, How, Inputs, Rules, Search};

use crate::places;

/// Renders charts with Helm. Bundles whose packages pin their images never need it.
pub struct HelmFinder {
    /// The program; `None` for the one on `PATH`.
    pub helm: Option<PathBuf>,
}

impl ImageFinder for HelmFinder {
    fn find(&self, release: &Release) -> Result<FoundImages, FindError> {
        let helm = Helm::find(self.helm.as_deref(), &places::programs())?;
        let scratch = tempfile::tempdir()?;
        let mut inputs = Inputs::default();
        inputs.charts.push(read_chart(release)?);
        let search = Search {
            rules: &Rules::built_in(),
            options: &Options {
                values: release.values.clone(),
                namespace: release.namespace.clone(),
                release_name: Some(release.name.clone()),
                ..Options::default()
            },
            explore: false,
            scratch: scratch.path(),
        };
        let (report, mut errors) = search.run(inputs, Some(&helm))?;
        if let Some(error) = errors.pop() {
            return Err(error.into());
        }
        if let Some(unread) = report.unread.first() {
            return Err(shown(&format!(
                "{}: line {}: {}",
                unread.source, unread.line, unread.why
            ))
            .into());
        }
        let mut found = FoundImages::default();
        for entry in report.images {
            match entry.how {
                How::Container | How::Listed | How::Field => found.used.insert(entry.image),
                _ => found.mentioned.insert(entry.image),
            };
        }
        Ok(found)
    }
}

fn read_chart(release: &Release) -> Result<Chart, FindError> {
    let origin = shown(&release.name);
    match &release.chart {
        ChartContent::Archive(archive) => Ok(Chart::from_archive(&origin, archive)?),
        ChartContent::Files(files) => Ok(Chart::from_files(&origin, files)?),
    }
}
