//! Parsers for flag values of `mirror serve`. They also read variables and the settings file.

use std::net::SocketAddr;

pub fn listen_address(text: &str) -> Result<SocketAddr, String> {
    text.parse().map_err(|_| {
        let port = text.rsplit(':').next().and_then(|port| port.parse().ok());
        let port: u16 = port.unwrap_or(5000);
        format!(
            "write an IP address and port: 127.0.0.1:{port} for this machine, 0.0.0.0:{port} or \
             [::]:{port} for all interfaces"
        )
    })
}

pub fn percent(text: &str) -> Result<u32, &'static str> {
    let number = text.parse().ok().filter(|number| *number < 100);
    number.ok_or("write a whole number without %, from 0 to 99")
}

pub fn external_url(text: &str) -> Result<String, String> {
    let checked = kubepkg_node_config::Mirror::new(text).map_err(|error| error.to_string())?;
    Ok(checked.base().to_owned())
}
