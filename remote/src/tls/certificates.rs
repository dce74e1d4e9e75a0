//! The certificates that a user configures: trusted authorities and a client certificate.

use std::path::Path;
use std::sync::Arc;

use kubepkg_core::text::trim_lines;
use rustls::crypto::aws_lc_rs::default_provider;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::{ClientConfig, RootCertStore};

use super::verifier::{SYSTEM, Verifier};
use crate::error::{Fault, RemoteError};
use crate::fetch::read_text;

/// Largest file of certificates: the whole Mozilla list is below 300 KiB.
const MAX_CERTIFICATES: u64 = 4 << 20;

/// The authorities trusted besides the system's, and the client certificate.
#[derive(Clone, Default)]
pub(crate) struct Certificates {
    authorities: Vec<CertificateDer<'static>>,
    identity: Option<Arc<CertifiedKey>>,
}

impl Certificates {
    /// Also trusts the certificates in the PEM file `path`.
    pub(crate) fn trust(&mut self, path: &Path) -> Result<(), RemoteError> {
        let invalid = |why| RemoteError::in_file(path, Fault::CaFile(why));
        let certificates = parse_certificates(&read_pem(path, Fault::CaFile)?).map_err(invalid)?;
        for certificate in &certificates {
            let parsed = RootCertStore::empty().add(certificate.clone());
            parsed.map_err(|e| invalid(e.to_string()))?;
        }
        self.authorities.extend(certificates);
        Ok(())
    }

    /// Sets the client certificate. Without `key`, the key is in the certificate's file.
    pub(crate) fn show(
        &mut self,
        certificate: &Path,
        key: Option<&Path>,
    ) -> Result<(), RemoteError> {
        let invalid = |path, why| RemoteError::in_file(path, Fault::ClientCertificate(why));
        let mut pem = read_pem(certificate, Fault::ClientCertificate)?;
        let chain = parse_certificates(&pem).map_err(|why| invalid(certificate, why))?;
        if let Some(key) = key {
            pem = read_pem(key, Fault::ClientCertificate)?;
        }
        let key_file = key.unwrap_or(certificate);
        let key = PrivateKeyDer::from_pem_slice(pem.as_bytes())
            .map_err(|_| invalid(key_file, "it holds no unencrypted private key".to_owned()))?;
        let identity = CertifiedKey::from_der(chain, key, &default_provider())
            .map_err(|e| invalid(certificate, e.to_string()))?;
        self.identity = Some(Arc::new(identity));
        Ok(())
    }

    /// The same authorities without the client certificate.
    pub(crate) fn anonymous(&self) -> Certificates {
        Certificates {
            authorities: self.authorities.clone(),
            identity: None,
        }
    }

    pub(super) fn add_authorities(&mut self, other: &Certificates) {
        self.authorities.extend_from_slice(&other.authorities);
    }

    pub(crate) fn has_identity(&self) -> bool {
        self.identity.is_some()
    }

    /// Whether the user configured nothing.
    pub(crate) fn is_empty(&self) -> bool {
        self.authorities.is_empty() && self.identity.is_none()
    }

    /// Whether any server can be verified. Minimal containers have no system authorities.
    pub(crate) fn has_authorities(&self) -> bool {
        !self.authorities.is_empty() || !SYSTEM.is_empty()
    }

    pub(super) fn client_config(&self) -> Result<ClientConfig, rustls::Error> {
        let provider = default_provider();
        let verifier = Verifier::new(self.authorities.clone(), &provider);
        let builder = ClientConfig::builder_with_provider(Arc::new(provider))
            .with_safe_default_protocol_versions()?
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(verifier));
        let mut config = match self.identity.clone() {
            Some(key) => builder.with_client_cert_resolver(Arc::new(SingleCertAndKey::from(key))),
            None => builder.with_no_client_auth(),
        };
        config.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
        Ok(config)
    }
}

fn read_pem(path: &Path, invalid: fn(String) -> Fault) -> Result<String, RemoteError> {
    read_text(path, MAX_CERTIFICATES, invalid).map(|text| trim_lines(&text))
}

fn parse_certificates(pem: &str) -> Result<Vec<CertificateDer<'static>>, String> {
    let certificates: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(pem.as_bytes()).collect();
    match certificates {
        Ok(none) if none.is_empty() => Err("it holds no certificate".to_owned()),
        Ok(certificates) => Ok(certificates),
        // The parser quotes the file, which may hold a key.
        Err(_) => Err("a block from BEGIN to END is damaged or incomplete".to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use kubepkg_core::error::{Classify, Kind};

    fn trusted(path: &Path) -> RemoteError {
        Certificates::default().trust(path).unwrap_err()
    }

    #[test]
    fn a_file_without_certificates_is_refused() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("ca.pem");
        std::fs::write(&path, "not a certificate").unwrap();
        let error = trusted(&path);
        assert!(error.to_string().contains("ca.pem"), "{error}");
        assert_eq!(error.kind(), Kind::Usage);
        let mut certificates = Certificates::default();
        let error = certificates.show(&path, None).unwrap_err();
        assert!(
            matches!(error.fault(), Fault::ClientCertificate(_)),
            "{error}"
        );
        assert_eq!(error.kind(), Kind::Usage);
    }

    #[test]
    fn a_certificate_that_is_none_is_refused() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("ca.pem");
        let pem = "-----BEGIN CERTIFICATE-----\naGVsbG8=\n-----END CERTIFICATE-----\n";
        std::fs::write(&path, pem).unwrap();
        let error = trusted(&path);
        assert!(matches!(error.fault(), Fault::CaFile(_)), "{error}");
    }

    #[test]
    fn a_missing_file_is_named() {
        let error = trusted(Path::new("no/such.pem"));
        assert_eq!(error.kind(), Kind::NotFound);
        assert_eq!(error.place().as_deref(), Some("no/such.pem"));
    }
}
