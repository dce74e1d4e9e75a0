//! Finds the PEM block in a key file that was pasted from a mail or a web page.

use zeroize::Zeroizing;

/// Returns the block without indentation, empty lines, or the text before and after it.
///
/// If there are several blocks, all are returned, so that the parser refuses the file instead of
/// trusting one key and ignoring another.
pub(super) fn block(text: &str) -> Zeroizing<String> {
    let mut block = Zeroizing::new(String::with_capacity(text.len() + 1));
    let mut inside = false;
    for line in text.trim_start_matches('\u{FEFF}').lines().map(str::trim) {
        inside |= line.starts_with("-----BEGIN ");
        if inside && !line.is_empty() {
            block.extend([line, "\n"]);
        }
        inside &= !line.starts_with("-----END ");
    }
    block
}

#[cfg(test)]
mod tests {
    use crate::keys::{PrivateKey, PublicKey};

    fn pasted(pem: &str) -> String {
        format!("Our key:\n\n  {}Regards", pem.replace('\n', " \r\n\r\n  "))
    }

    #[test]
    fn a_pasted_key_is_the_same_key() {
        let private = PrivateKey::generate().unwrap();
        let public = private.public().unwrap();
        let read = PrivateKey::from_pem(&pasted(&private.to_pem().unwrap())).unwrap();
        assert_eq!(read.public().unwrap(), public);
        assert_eq!(PublicKey::from_pem(&pasted(&public.to_pem())), Ok(public));
    }

    #[test]
    fn two_keys_in_one_file_are_refused() {
        let key = || PrivateKey::generate().unwrap().public().unwrap().to_pem();
        assert!(PublicKey::from_pem(&(key() + &key())).is_err());
    }
}
