//! A server that gives prepared answers in their order, and records the requests.

use std::collections::{HashMap, VecDeque};
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::{Arc, Mutex};

use ebb_model::time::millis;
use serde_json::Value;

use super::FakeClock;

#[derive(Clone)]
pub(super) struct Answer {
    /// `None` closes the connection without a reply.
    status: Option<u16>,
    headers: String,
    body: String,
}

impl Answer {
    pub(super) fn text(status: u16, body: &str) -> Self {
        Self { status: Some(status), headers: String::new(), body: body.to_owned() }
    }

    pub(super) fn json(status: u16, body: Value) -> Self {
        Self::text(status, &body.to_string())
    }

    pub(super) fn lost() -> Self {
        Self { status: None, headers: String::new(), body: String::new() }
    }

    pub(super) fn with(mut self, header: &str, value: &str) -> Self {
        self.headers += &format!("{header}: {value}\r\n");
        self
    }

    /// <https://docs.github.com/en/rest/using-the-rest-api/using-pagination-in-the-rest-api#using-link-headers>
    pub(super) fn with_next_page(self, url: &str) -> Self {
        self.with("link", &format!("<{url}>; rel=\"next\", <{url}>; rel=\"last\""))
    }
}

#[derive(Clone)]
pub(super) struct Seen {
    /// Such as `GET /user`.
    pub(super) line: String,
    pub(super) headers: HashMap<String, String>,
    pub(super) body: String,
    /// Since the start of the clock.
    pub(super) at: u64,
}

#[derive(Clone)]
pub(super) struct Server {
    pub(super) url: String,
    pub(super) clock: Arc<FakeClock>,
    answers: Arc<Mutex<VecDeque<Answer>>>,
    seen: Arc<Mutex<Vec<Seen>>>,
}

impl Server {
    pub(super) fn start(answers: impl IntoIterator<Item = Answer>) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        let server = Self { url, clock: Arc::default(), answers: Arc::default(), seen: Arc::default() };
        server.add(answers);
        let serving = server.clone();
        std::thread::spawn(move || {
            for stream in listener.incoming() {
                serving.serve(stream.unwrap());
            }
        });
        server
    }

    pub(super) fn add(&self, answers: impl IntoIterator<Item = Answer>) {
        self.answers.lock().unwrap().extend(answers);
    }

    pub(super) fn seen(&self) -> Vec<Seen> {
        self.seen.lock().unwrap().clone()
    }

    pub(super) fn lines(&self) -> Vec<String> {
        self.seen().into_iter().map(|seen| seen.line).collect()
    }

    pub(super) fn times(&self) -> Vec<u64> {
        self.seen().into_iter().map(|seen| seen.at).collect()
    }

    fn serve(&self, mut stream: TcpStream) {
        let seen = self.read(&stream);
        self.seen.lock().unwrap().push(seen);
        let Answer { status, headers, body } = self.answers.lock().unwrap().pop_front().unwrap_or(Answer::text(418, ""));
        if let Some(status) = status {
            let reply =
                format!("HTTP/1.1 {status} X\r\nconnection: close\r\ncontent-length: {}\r\n{headers}\r\n{body}", body.len());
            stream.write_all(reply.as_bytes()).unwrap();
        }
    }

    fn read(&self, stream: &TcpStream) -> Seen {
        let mut reader = BufReader::new(stream);
        let mut lines = reader.by_ref().lines().map(Result::unwrap);
        let line = lines.next().unwrap().replace(" HTTP/1.1", "");
        let mut headers = HashMap::new();
        for header in lines.take_while(|line| !line.is_empty()) {
            let (name, value) = header.split_once(": ").unwrap();
            headers.insert(name.to_lowercase(), value.to_owned());
        }
        let mut body = vec![0; headers.get("content-length").map_or(0, |length| length.parse().unwrap())];
        reader.read_exact(&mut body).unwrap();
        Seen { line, headers, body: String::from_utf8(body).unwrap(), at: millis(self.clock.elapsed()) }
    }
}
