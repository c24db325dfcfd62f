import { type KafkaMatchers, matchers } from './index.ts'

const { expect } = globalThis as { expect?: { extend(added: object): void } }
if (expect === undefined) {
  throw new Error("@ottla/testing/jest needs jest's global expect. Without globals, call expect.extend(matchers).")
}
expect.extend(matchers)

declare global {
  namespace jest {
    interface Matchers<R> extends KafkaMatchers {}
  }
}

export { useKafka } from './index.ts'
