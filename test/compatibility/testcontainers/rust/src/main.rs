//! Rust's two Kafka modules. One writes its start script with a command, and the other sets its listeners after the start.
use rskafka::client::partition::{Compression, UnknownTopicHandling};
use rskafka::{client::ClientBuilder, record::Record};
use testcontainers_modules::kafka::{apache, confluent};
use testcontainers_modules::testcontainers::runners::AsyncRunner;

type Outcome = Result<(), Box<dyn std::error::Error>>;

async fn check(name: &str, address: String) -> Outcome {
    let client = ClientBuilder::new(vec![address]).build().await?;
    client
        .controller_client()?
        .create_topic("orders", 1, 1, 5_000)
        .await?;
    let partition = client
        .partition_client("orders", 0, UnknownTopicHandling::Retry)
        .await?;
    let record = Record {
        key: None,
        value: Some("paid".into()),
        headers: Default::default(),
        timestamp: Default::default(),
    };
    assert_eq!(
        partition
            .produce(vec![record], Compression::NoCompression)
            .await?,
        [0]
    );
    println!("ok the module for {name}");
    Ok(())
}

#[tokio::main]
async fn main() -> Outcome {
    let kafka = apache::Kafka::default().start().await?;
    check(
        "Apache's image",
        kafka.get_endpoint(apache::KAFKA_PORT).await?.to_string(),
    )
    .await?;
    let kafka = confluent::Kafka::default().start().await?;
    check(
        "Confluent's image",
        kafka.get_endpoint(confluent::KAFKA_PORT).await?.to_string(),
    )
    .await
}
