export * from '@ottla/record-io/internal-topics'
