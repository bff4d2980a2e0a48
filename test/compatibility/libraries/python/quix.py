from quixstreams import Application

app = Application(consumer_group="billing", auto_offset_reset="earliest")
app.dataframe(app.topic("orders")).to_topic(app.topic("invoices"))
app.run()
