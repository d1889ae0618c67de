//! Tokio with several workers, and a task for each message.
use std::{sync::Arc, time::Duration};
use tokio::io::{self, AsyncBufReadExt, AsyncWriteExt, BufReader};

#[tokio::main]
async fn main() {
    let shared = Arc::new(tokio::sync::Mutex::new((broadcast::Node::default(), io::stdout())));
    let run = move |line: Option<String>| {
        let shared = shared.clone();
        tokio::spawn(async move {
            let (node, out) = &mut *shared.lock().await;
            let text = match line { Some(line) => node.handle(&line), None => node.retry() };
            out.write_all(text.as_bytes()).await.unwrap();
            out.flush().await.unwrap();
        })
    };
    let (mut lines, mut timer) = (BufReader::new(io::stdin()).lines(), tokio::time::interval(Duration::from_secs(1)));
    loop {
        tokio::select! {
            line = lines.next_line() => run(Some(line.unwrap().unwrap())),
            _ = timer.tick() => run(None),
        };
    }
}
