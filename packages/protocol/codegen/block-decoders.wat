;; Decompresses one independent block of lz4; `src/compression/lz4-block.ts` describes the format.
;; Copies move 16 bytes at a time and may overshoot, so the caller leaves 32 bytes free after source and target.
(module
  (memory (export "memory") 129 129)

  ;; Reads from $from to $end and writes from $start to $limit at most. Returns where the content ends, or -1.
  (func (export "decompress") (param $from i32) (param $end i32) (param $start i32) (param $limit i32) (result i32)
    (local $to i32) (local $token i32) (local $count i32) (local $byte i32) (local $offset i32) (local $stop i32)
    (local.set $to (local.get $start))
    (block $corrupt
      (loop $sequence
        (br_if $corrupt (i32.ge_u (local.get $from) (local.get $end)))
        (local.set $token (i32.load8_u (local.get $from)))
        (local.set $from (i32.add (local.get $from) (i32.const 1)))

        ;; Literals. A block has 4 MB at most, so no count overflows.
        (local.set $count (i32.shr_u (local.get $token) (i32.const 4)))
        (if (i32.eq (local.get $count) (i32.const 15))
          (then
            (loop $more
              (br_if $corrupt (i32.ge_u (local.get $from) (local.get $end)))
              (local.set $byte (i32.load8_u (local.get $from)))
              (local.set $from (i32.add (local.get $from) (i32.const 1)))
              (local.set $count (i32.add (local.get $count) (local.get $byte)))
              (br_if $more (i32.eq (local.get $byte) (i32.const 255))))))
        (br_if $corrupt (i32.gt_u (i32.add (local.get $from) (local.get $count)) (local.get $end)))
        (br_if $corrupt (i32.gt_u (i32.add (local.get $to) (local.get $count)) (local.get $limit)))
        (v128.store (local.get $to) (v128.load (local.get $from)))
        (if (i32.gt_u (local.get $count) (i32.const 16))
          (then
            (v128.store offset=16 (local.get $to) (v128.load offset=16 (local.get $from)))
            (if (i32.gt_u (local.get $count) (i32.const 32))
              (then (memory.copy (local.get $to) (local.get $from) (local.get $count))))))
        (local.set $from (i32.add (local.get $from) (local.get $count)))
        (local.set $to (i32.add (local.get $to) (local.get $count)))
        (if (i32.eq (local.get $from) (local.get $end)) (then (return (local.get $to))))

        ;; The copy. An offset that is cut off is caught at the next token.
        (local.set $offset (i32.load16_u (local.get $from)))
        (local.set $from (i32.add (local.get $from) (i32.const 2)))
        ;; Unsigned, so that an offset of 0 is too large as well.
        (br_if $corrupt
          (i32.ge_u (i32.sub (local.get $offset) (i32.const 1)) (i32.sub (local.get $to) (local.get $start))))
        (local.set $count (i32.add (i32.and (local.get $token) (i32.const 15)) (i32.const 4)))
        (if (i32.eq (local.get $count) (i32.const 19))
          (then
            (loop $more
              (br_if $corrupt (i32.ge_u (local.get $from) (local.get $end)))
              (local.set $byte (i32.load8_u (local.get $from)))
              (local.set $from (i32.add (local.get $from) (i32.const 1)))
              (local.set $count (i32.add (local.get $count) (local.get $byte)))
              (br_if $more (i32.eq (local.get $byte) (i32.const 255))))))
        (local.set $stop (i32.add (local.get $to) (local.get $count)))
        (br_if $corrupt (i32.gt_u (local.get $stop) (local.get $limit)))
        (if (i32.ge_u (local.get $offset) (i32.const 16))
          (then
            (loop $stride
              (v128.store (local.get $to) (v128.load (i32.sub (local.get $to) (local.get $offset))))
              (local.set $to (i32.add (local.get $to) (i32.const 16)))
              (br_if $stride (i32.lt_u (local.get $to) (local.get $stop)))))
          (else
            ;; A short pattern repeats. Each stride gets $offset bytes right, which doubles the pattern.
            (loop $stride
              (v128.store (local.get $to) (v128.load (i32.sub (local.get $to) (local.get $offset))))
              (if (i32.lt_u (local.get $offset) (i32.const 16))
                (then
                  (local.set $to (i32.add (local.get $to) (local.get $offset)))
                  (local.set $offset (i32.shl (local.get $offset) (i32.const 1))))
                (else (local.set $to (i32.add (local.get $to) (i32.const 16)))))
              (br_if $stride (i32.lt_u (local.get $to) (local.get $stop))))))
        (local.set $to (local.get $stop))
        (br $sequence)))
    (i32.const -1)))
