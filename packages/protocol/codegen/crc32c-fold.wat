;; The inner loop of `src/hashes/crc32c-fold.ts`, which explains the method. A word is 16 bytes.
(module
  (memory (export "memory") 1 1)

  ;; Adds five earlier words to each word from $at to $end. The first of them is at $earlier, which advances with $at.
  ;; The loop handles four words at a time, so it may also change up to three words after $end.
  (func (export "fold") (param $at i32) (param $end i32) (param $earlier i32)
    (loop $word
      (v128.store offset=0 (local.get $at)
        (v128.xor
          (v128.xor
            (v128.xor (v128.load offset=0 (local.get $at)) (v128.load offset=0 (local.get $earlier)))
            (v128.xor (v128.load offset=224 (local.get $earlier)) (v128.load offset=624 (local.get $earlier))))
          (v128.xor (v128.load offset=864 (local.get $earlier)) (v128.load offset=2304 (local.get $earlier)))))
      (v128.store offset=16 (local.get $at)
        (v128.xor
          (v128.xor
            (v128.xor (v128.load offset=16 (local.get $at)) (v128.load offset=16 (local.get $earlier)))
            (v128.xor (v128.load offset=240 (local.get $earlier)) (v128.load offset=640 (local.get $earlier))))
          (v128.xor (v128.load offset=880 (local.get $earlier)) (v128.load offset=2320 (local.get $earlier)))))
      (v128.store offset=32 (local.get $at)
        (v128.xor
          (v128.xor
            (v128.xor (v128.load offset=32 (local.get $at)) (v128.load offset=32 (local.get $earlier)))
            (v128.xor (v128.load offset=256 (local.get $earlier)) (v128.load offset=656 (local.get $earlier))))
          (v128.xor (v128.load offset=896 (local.get $earlier)) (v128.load offset=2336 (local.get $earlier)))))
      (v128.store offset=48 (local.get $at)
        (v128.xor
          (v128.xor
            (v128.xor (v128.load offset=48 (local.get $at)) (v128.load offset=48 (local.get $earlier)))
            (v128.xor (v128.load offset=272 (local.get $earlier)) (v128.load offset=672 (local.get $earlier))))
          (v128.xor (v128.load offset=912 (local.get $earlier)) (v128.load offset=2352 (local.get $earlier)))))
      (local.set $earlier (i32.add (local.get $earlier) (i32.const 64)))
      (local.set $at (i32.add (local.get $at) (i32.const 64)))
      (br_if $word (i32.lt_u (local.get $at) (local.get $end))))))
