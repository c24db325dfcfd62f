import { expect, it } from 'vitest'
import { collidingNames, collisionKey, mayCollide, topicNameProblem } from './topic-name.ts'

it.each(['a', 'A.b_c-9', '...', 'x'.repeat(249), '__consumer_offsets'])('accepts %s', (name) => {
  expect(topicNameProblem(name)).toBeUndefined()
})

it.each(['', '.', '..', 'x'.repeat(250), 'a b', 'é', 'a/b', 'a\n'])('rejects %j', (name) => {
  expect(topicNameProblem(name)).toBeDefined()
})

it('detects topic names that collide in metric names', () => {
  expect(collisionKey('a.b')).toBe(collisionKey('a_b'))
  expect(collisionKey('a.b')).not.toBe(collisionKey('a-b'))
  expect([mayCollide('a-b'), mayCollide('a.b'), mayCollide('a_b')]).toEqual([false, true, true])
})

it('lists all colliding names if there are few', () => {
  expect(collidingNames('orders', 1)).toEqual(['orders'])
  expect(collidingNames('a.b_c', 4)).toEqual(['a.b.c', 'a.b_c', 'a_b.c', 'a_b_c'])
  expect(collidingNames('a.b_c', 3)).toBeUndefined()
})
