//! A user's tests with Testcontainers for Rust. `kafkette containers` runs them.
use std::{env, error::Error};

use rskafka::{
    chrono::DateTime,
    client::{
        ClientBuilder,
        partition::{Compression, UnknownTopicHandling},
    },
    record::Record,
};
use testcontainers_modules::{
    kafka::{self, apache},
    testcontainers::{Image, core::ContainerPort, runners::AsyncRunner},
};

const TOPIC: &str = "orders";
const TIMEOUT_MS: i32 = 30_000;

type Outcome = Result<(), Box<dyn Error>>;

#[tokio::test]
async fn confluent() -> Outcome {
    check_round_trip(kafka::Kafka::default(), kafka::KAFKA_PORT).await
}

#[tokio::test]
async fn apache_native() -> Outcome {
    check_round_trip(apache::Kafka::default(), apache::KAFKA_PORT).await
}

#[tokio::test]
async fn apache_jvm() -> Outcome {
    check_round_trip(
        apache::Kafka::default().with_jvm_image(),
        apache::KAFKA_PORT,
    )
    .await
}

async fn check_round_trip(image: impl Image, port: ContainerPort) -> Outcome {
    // The library falls back to other engines, where these tests must not create containers.
    env::var("DOCKER_HOST")?;

    let container = image.start().await?;
    let broker = container.get_endpoint(port).await?.to_string();
    let client = ClientBuilder::new(vec![broker]).build().await?;
    client
        .controller_client()?
        .create_topic(TOPIC, 1, 1, TIMEOUT_MS)
        .await?;

    let record = Record {
        key: None,
        value: Some(b"first".to_vec()),
        headers: Default::default(),
        timestamp: DateTime::from_timestamp_millis(1_800_000_000_000).unwrap(),
    };
    let partition = client
        .partition_client(TOPIC, 0, UnknownTopicHandling::Retry)
        .await?;
    partition
        .produce(vec![record.clone()], Compression::NoCompression)
        .await?;

    let (fetched, _) = partition.fetch_records(0, 1..1_000_000, TIMEOUT_MS).await?;
    assert_eq!(
        fetched
            .into_iter()
            .map(|each| each.record)
            .collect::<Vec<_>>(),
        [record]
    );
    Ok(())
}
