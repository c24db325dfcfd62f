// Programs compile these declarations with TypeScript 3.9 and later, which rules out newer syntax such as `export type *`.
// A type is an alias if it is one in KafkaJS, because only an alias is assignable to `Record<string, unknown>`.
export * from './admin.ts'
export * from './assigner.ts'
export * from './config.ts'
export * from './consumer.ts'
export * from './events.ts'
export * from './generics.ts'
export * from './messages.ts'
export * from './producer.ts'
