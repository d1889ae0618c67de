//! A thread for input, one for the timer, and one for the node, with a channel between them.
use std::{io, sync::mpsc, thread, time::Duration};

fn main() {
    let (lines, events) = mpsc::channel();
    let ticks = lines.clone();
    thread::spawn(move || io::stdin().lines().for_each(|line| lines.send(line.ok()).unwrap()));
    thread::spawn(move || loop {
        thread::sleep(Duration::from_secs(1));
        ticks.send(None).unwrap();
    });
    let mut node = broadcast::Node::default();
    for event in events {
        print!("{}", match event { Some(line) => node.handle(&line), None => node.retry() });
    }
}
