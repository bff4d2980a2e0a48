/* The produce workload of clients.bench.ts with librdkafka: idempotent, acks=all, a delivery report for each record.
 * It reads and prints the lines that serve.mjs describes.
 *
 *   cc -O2 -o librdkafka librdkafka.c -lrdkafka && ./librdkafka HOST:PORT,... */
#include <librdkafka/rdkafka.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

enum { PARTITIONS = 6, VALUE_BYTES = 100, POLL_EVERY = 1000, FLUSH_MS = 60000 };

static char value[VALUE_BYTES];
static long acknowledged;

static void fail(const char *why) {
  fprintf(stderr, "librdkafka: %s\n", why);
  exit(1);
}

static double seconds(clockid_t clock) {
  struct timespec now;
  clock_gettime(clock, &now);
  return now.tv_sec + now.tv_nsec / 1e9;
}

static void delivered(rd_kafka_t *producer, const rd_kafka_message_t *message, void *opaque) {
  if (message->err) fail(rd_kafka_err2str(message->err));
  acknowledged++;
}

static void set(rd_kafka_conf_t *conf, const char *name, const char *setting) {
  char why[512];
  if (rd_kafka_conf_set(conf, name, setting, why, sizeof why) != RD_KAFKA_CONF_OK) fail(why);
}

static rd_kafka_t *new_producer(const char *brokers) {
  char why[512];
  rd_kafka_conf_t *conf = rd_kafka_conf_new();
  set(conf, "bootstrap.servers", brokers);
  set(conf, "enable.idempotence", "true");
  set(conf, "acks", "all");
  rd_kafka_conf_set_dr_msg_cb(conf, delivered);
  rd_kafka_t *producer = rd_kafka_new(RD_KAFKA_PRODUCER, conf, why, sizeof why);
  if (producer == NULL) fail(why);
  return producer;
}

static void send_one(rd_kafka_t *producer, rd_kafka_topic_t *topic, int partition) {
  while (rd_kafka_produce(topic, partition, RD_KAFKA_MSG_F_COPY, value, sizeof value, NULL, 0, NULL) != 0) {
    if (rd_kafka_last_error() != RD_KAFKA_RESP_ERR__QUEUE_FULL) fail(rd_kafka_err2str(rd_kafka_last_error()));
    rd_kafka_poll(producer, 1);
  }
}

static void flush(rd_kafka_t *producer) {
  if (rd_kafka_flush(producer, FLUSH_MS)) fail("records were not acknowledged in time");
}

static void produce(const char *brokers, const char *name, double ms) {
  rd_kafka_t *producer = new_producer(brokers);
  rd_kafka_topic_t *topic = rd_kafka_topic_new(producer, name, NULL);
  for (int partition = 0; partition < PARTITIONS; partition++) send_one(producer, topic, partition);
  flush(producer);
  acknowledged = 0;
  double begun = seconds(CLOCK_MONOTONIC), cpu = seconds(CLOCK_PROCESS_CPUTIME_ID);
  while (seconds(CLOCK_MONOTONIC) < begun + ms / 1000) {
    for (int sent = 0; sent < POLL_EVERY; sent++) send_one(producer, topic, RD_KAFKA_PARTITION_UA);
    rd_kafka_poll(producer, 0);
  }
  flush(producer);
  double took = seconds(CLOCK_MONOTONIC) - begun, used = seconds(CLOCK_PROCESS_CPUTIME_ID) - cpu;
  rd_kafka_topic_destroy(topic);
  rd_kafka_destroy(producer);
  printf("{\"records\":%ld,\"seconds\":%f,\"cpuSeconds\":%f}\n", acknowledged, took, used);
  fflush(stdout);
}

int main(int count, char **words) {
  char topic[250];
  double ms;
  if (count < 2) fail("usage: librdkafka HOST:PORT,...");
  for (int at = 0; at < VALUE_BYTES; at++) value[at] = (char)rand();
  while (scanf("%*s %249s %lf %*d", topic, &ms) == 2) produce(words[1], topic, ms);
  return 0;
}
