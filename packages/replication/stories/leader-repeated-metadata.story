# 3 has caught up, and is proposed. From now on the high watermark waits for it.
lead isr=1,2 end=1 hw=1
fetch replica=2 offset=1
fetch replica=3 offset=1
----
propose isr=1,2,3 brokerEpochs=101,102,103 partitionEpoch=0

# Metadata of the same partition epoch does not settle that, so a proposal whose answer is lost is sent again.
refused error=REQUEST_TIMED_OUT
append end=2 waiter=anna
metadata isr=1,2 partitionEpoch=0
after ms=1
----
propose isr=1,2,3 brokerEpochs=101,102,103 partitionEpoch=0
