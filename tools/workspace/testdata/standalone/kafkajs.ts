import { Kafka, type Producer } from 'kafkajs'

export const producer: Producer = new Kafka({ brokers: ['localhost:9092'] }).producer()
// @ts-expect-error a message needs a value
producer.send({ topic: 'orders', messages: [{}] })
